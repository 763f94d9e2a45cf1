<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian-txn-client</artifactId>
    <version>0.6.0</version>
  </parent>

  <!-- Applications use the artifact that txn-client/published makes from this one. -->
  <groupId>dev.meridian.internal</groupId>
  <artifactId>meridian-client</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: client library</name>
  <description>Keys, timestamps, transactions, and the public API over the wire contracts.</description>

  <properties>
    <!-- Most of this module was written before it could use unnamed variables. -->
    <errorprone.module>-Xep:UnnamedVariable:OFF</errorprone.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
    </dependency>
    <!-- Version 2, which Vert.x needs anyway, so that the published jar bundles only one. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-grpc-client</artifactId>
      <exclusions>
        <!-- Only its calls of generated stubs need these; the client hands it bytes. -->
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the adapters. Applications bring their own copies, so these are neither bundled nor relocated. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Without those either, so that the tests run with no more than an application has. -->
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-grpc-server</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The fake store and its coordinators, for the tests of whatever is built on the client; and the tests
             that the bank of mutants runs. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <includes>
                <include>meridian/client/**</include>
                <include>meridian/fuzz/**</include>
                <include>meridian/program/**</include>
                <include>meridian/revision/**</include>
                <include>meridian/txn/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
