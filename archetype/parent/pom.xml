<?xml version="1.0" encoding="UTF-8"?>
<!-- The parent of components that are written and built elsewhere. It has no parent: nothing of this project's own build gets there. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.pinion</groupId>
  <artifactId>pinion-component</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>Pinion :: archetype :: parent</name>
  <description>Parent of components for Pinion: the contracts to compile against, their tests, and a bundle as the result.</description>

  <url>${pinion.url}</url>
  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>http://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <id>pinion</id>
      <name>Pinion</name>
      <organization>Pinion</organization>
      <organizationUrl>${pinion.url}</organizationUrl>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:${pinion.url}/pinion.git</connection>
    <url>${pinion.url}/pinion.git</url>
  </scm>

  <properties>
    <!-- Whoever publishes says where the project lives: -Dpinion.url=... -->
    <pinion.url>https://pinion.invalid</pinion.url>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>

    <!-- The peer that components are built for: any with the same major versions of the contracts takes them. -->
    <pinion.version>${revision}</pinion.version>

    <bnd.version>7.5.0</bnd.version>
    <jspecify.version>1.0.1</jspecify.version>
    <karaf.version>4.4.10</karaf.version>
    <slf4j.version>2.0.17</slf4j.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.spi</artifactId>
      <version>${pinion.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.toolkit</artifactId>
      <version>${pinion.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.ipld.multiformats</artifactId>
      <version>${pinion.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component.annotations</artifactId>
      <version>1.5.1</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <version>8.0.0</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.annotation</artifactId>
      <version>8.1.0</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <version>${slf4j.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- JUnit, AssertJ, and the tests that every implementation of a contract has to pass. -->
    <dependency>
      <groupId>org.pinion</groupId>
      <artifactId>org.pinion.itests.testkit</artifactId>
      <version>${pinion.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.3.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Writes the version into this POM when it is installed or published. Components do not inherit it. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.8.0</version>
        <inherited>false</inherited>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution>
            <id>version</id>
            <phase>process-resources</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <version>${bnd.version}</version>
        <extensions>true</extensions>
        <executions>
          <execution>
            <id>bundle</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <bnd><![CDATA[
Import-Package: !org.jspecify.annotations, *
-noimportjava: true
-noextraheaders: true
-reproducible: true
              ]]></bnd>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A feature with the bundle and its libraries, and a KAR that contains them all. -->
    <profile>
      <id>kar</id>
      <activation>
        <file>
          <exists>${basedir}/src/main/feature/feature.xml</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.karaf.tooling</groupId>
            <artifactId>karaf-maven-plugin</artifactId>
            <version>${karaf.version}</version>
            <executions>
              <execution>
                <id>kar</id>
                <phase>package</phase>
                <goals>
                  <goal>features-generate-descriptor</goal>
                  <goal>kar</goal>
                </goals>
                <configuration>
                  <includeProjectArtifact>true</includeProjectArtifact>
                  <ignoreScopeProvided>true</ignoreScopeProvided>
                  <ignoreDependencyFlag>true</ignoreDependencyFlag>
                  <!-- By default the KAR would also have the bundle's classes as loose files. -->
                  <resourcesDir>${project.basedir}/src/main/kar</resourcesDir>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
