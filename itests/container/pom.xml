<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pinion</groupId>
    <artifactId>pinion</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>org.pinion.itests.container</artifactId>
  <name>Pinion :: itests :: container</name>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
    <pinion.test.threads>true</pinion.test.threads>
    <pinion.test.heap>1536m</pinion.test.heap>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.itests.testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Karaf as Apache publishes it. -->
    <dependency>
      <groupId>org.apache.karaf</groupId>
      <artifactId>apache-karaf</artifactId>
      <version>${karaf.version}</version>
      <type>tar.gz</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Makes bundles of released samples. -->
    <dependency>
      <groupId>biz.aQute.bnd</groupId>
      <artifactId>biz.aQute.bndlib</artifactId>
      <version>${bnd.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for the order of the build: the tests start the unpacked distribution, and build components with the archetype. -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>pinion-component-archetype</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>pinion-component</artifactId>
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
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>pinion-karaf</artifactId>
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
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.cli.launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.toolkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.json</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <pinion.version>${project.version}</pinion.version>
            <pinion.karaf.version>${karaf.version}</pinion.karaf.version>
            <!-- Components are built by the Maven that runs this build, from the artifacts that it has. -->
            <pinion.maven>${maven.home}</pinion.maven>
            <pinion.maven.mode>offline=${settings.offline}</pinion.maven.mode>
            <pinion.maven.repository>${settings.localRepository}</pinion.maven.repository>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
