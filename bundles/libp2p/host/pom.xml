<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>org.pinion.libp2p.host</artifactId>
  <name>Pinion :: libp2p :: host</name>

  <properties>
    <!-- Its tests wait more than they work. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.ipld.multiformats</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.ipld.dag</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.boringssl</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.quic</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-base</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcprov-jdk18on</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.common</artifactId>
    </dependency>
    <!-- An IDE does not see the classes that are packed into the bundle libp2p/quic. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-classes-quic</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>
</project>
