<?xml version="1.0" encoding="UTF-8"?>
<archetype-descriptor xmlns="https://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.1.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="https://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.1.0 https://maven.apache.org/xsd/archetype-descriptor-1.1.0.xsd" name="pinion-component">
  <requiredProperties>
    <requiredProperty key="type">
      <defaultValue>informer</defaultValue>
      <validationRegex>api|consensus|pintracker|monitor|informer|allocator|ipfsconnector|datastore</validationRegex>
    </requiredProperty>
    <!-- The component's name: its section in service.json is the one of that name within its type. -->
    <requiredProperty key="name">
      <validationRegex>[a-z][a-z0-9]*</validationRegex>
    </requiredProperty>
    <!-- What its class is called, with the type behind it. -->
    <requiredProperty key="className">
      <defaultValue>${name.substring(0,1).toUpperCase()}${name.substring(1)}</defaultValue>
    </requiredProperty>
    <!-- The SPDX identifier of the project's licence, such as MIT. -->
    <requiredProperty key="license">
      <defaultValue>NOASSERTION</defaultValue>
    </requiredProperty>
  </requiredProperties>
  <fileSets>
    <fileSet filtered="true" packaged="true">
      <directory>src/main/java</directory>
    </fileSet>
    <fileSet filtered="true" packaged="true">
      <directory>src/test/java</directory>
    </fileSet>
    <fileSet filtered="true">
      <directory>src/main/resources</directory>
    </fileSet>
    <fileSet>
      <directory>src/main/feature</directory>
    </fileSet>
  </fileSets>
</archetype-descriptor>
