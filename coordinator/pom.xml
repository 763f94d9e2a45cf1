<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>0.6.0</version>
  </parent>

  <artifactId>meridian-coordination</artifactId>
  <packaging>pom</packaging>
  <name>Meridian: coordination</name>
  <description>The coordinator, and the server, command line and distribution that are built on it.</description>

  <modules>
    <module>core</module>
    <module>server</module>
    <module>federation</module>
    <module>gateway</module>
    <module>cli</module>
    <module>dist</module>
  </modules>
</project>
