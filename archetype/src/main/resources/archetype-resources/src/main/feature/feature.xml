<?xml version="1.0" encoding="UTF-8"?>
<features name="${project.artifactId}" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <!-- The build adds the project's bundle, and its dependencies of the scopes compile and runtime. -->
  <feature name="${project.artifactId}" />
</features>
