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

  <artifactId>meridian-isolation-checker</artifactId>
  <packaging>pom</packaging>
  <name>Meridian: isolation checker</name>
  <description>Decides which isolation levels a history satisfies, and makes histories to decide on.</description>

  <modules>
    <module>checker</module>
    <module>simulator</module>
    <module>harness</module>
    <module>bench</module>
  </modules>
</project>
