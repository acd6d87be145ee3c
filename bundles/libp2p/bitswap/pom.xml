<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>org.pinion.libp2p.bitswap</artifactId>
  <name>Pinion :: libp2p :: bitswap</name>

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
      <artifactId>org.pinion.spi</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.common</artifactId>
    </dependency>
    <!-- threads where there is no OSGi -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.exec</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.host</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
