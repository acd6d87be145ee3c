<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>org.pinion.itests.testkit</artifactId>
  <name>Pinion :: itests :: testkit</name>

  <properties>
    <pinion.javadoc.skip>false</pinion.javadoc.skip>
    <pinion.about.phase>none</pinion.about.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.ipld.multiformats</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.spi</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.config</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>compile</scope>
    </dependency>
    <!-- for OtlpReceiver only -->
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <scope>compile</scope>
      <optional>true</optional>
    </dependency>
    <!-- for the package crowd only -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.api</artifactId>
      <scope>compile</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <scope>compile</scope>
      <optional>true</optional>
    </dependency>
  </dependencies>
</project>
