<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion-component</artifactId>
    <version>@project.version@</version>
    <relativePath />
  </parent>

  <groupId>${groupId}</groupId>
  <artifactId>${artifactId}</artifactId>
  <version>${version}</version>

  <name>${artifactId}</name>
  <description>The ${type} ${name}</description>

  <!-- Fill these in, but do not delete them: Maven would then inherit Pinion's own. -->
  <url />
  <licenses>
    <license>
      <name>${license}</name>
    </license>
  </licenses>
  <developers>
    <developer>
      <id>${groupId}</id>
    </developer>
  </developers>
  <scm>
    <connection />
    <url />
  </scm>
</project>
