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

  <artifactId>meridian-txn-client</artifactId>
  <packaging>pom</packaging>
  <name>Meridian: transaction client</name>
  <description>What an application links: the wire contracts, the client library, SQL, the shell.</description>

  <modules>
    <module>wire</module>
    <module>client</module>
    <module>sql</module>
    <module>shell</module>
    <module>backup</module>
    <module>examples</module>
  </modules>

  <profiles>
    <!-- The launcher's build leaves out the published libraries. -->
    <profile>
      <id>published</id>
      <activation>
        <property>
          <name>!archive.skip</name>
        </property>
      </activation>
      <modules>
        <module>published</module>
      </modules>
    </profile>
  </profiles>
</project>
