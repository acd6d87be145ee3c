<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>org.pinion.consensus.raft</artifactId>
  <name>Pinion :: consensus :: raft</name>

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
      <artifactId>org.pinion.spi</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.common</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.toolkit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.consensus.common</artifactId>
    </dependency>
    <!-- In this bundle, see bnd.bnd: none of it is one by itself. -->
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-client</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.itests.testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.exec</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.state</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.datastore.rocksdb</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.libp2p.host</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
