<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion-component</artifactId>
    <version>0.5.0</version>
    <relativePath />
  </parent>

  <groupId>org.example</groupId>
  <artifactId>rendezvous-allocator</artifactId>
  <version>1.0.0</version>
</project>
