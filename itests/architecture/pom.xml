<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>org.pinion.itests.architecture</artifactId>
  <name>Pinion :: itests :: architecture</name>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.itests.testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The declared endpoints are compared with the commands and the client. -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.common</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.toolkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.json</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.cli.catalogue</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.api.restapi</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.api.common</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.lists</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.cli.ctl</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Reads the commands of ipfs-cluster-service and ipfs-cluster-follow for the manual. -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The manual is checked with the parser that renders it. -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.karaf-assembly.manual</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Writes the reports that the test summary is tested with. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-reporting</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- LocalRowsTest loads the classes that declare Raft's rows. -->
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only for the order of the build: the tests read the jars of all bundles and programs. -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>pinion-bundles</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
