<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian-published</artifactId>
    <version>0.6.0</version>
  </parent>

  <artifactId>meridian-client</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: Java client</name>
  <description>The client library, for Java 25 or newer.</description>

  <properties>
    <module.name>meridian.client</module.name>
    <module.sources>${maven.multiModuleProjectDirectory}/txn-client/client/src/main/java</module.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.meridian.internal</groupId>
      <artifactId>meridian-client</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- For the Javadoc of the adapters. -->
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <excludes>
              <exclude>org.jspecify:*</exclude>
            </excludes>
          </artifactSet>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>
            <include>meridian/client/*.java</include>
            <include>meridian/client/telemetry/*.java</include>
            <include>meridian/history/*.java</include>
            <include>meridian/model/*.java</include>
            <include>meridian/program/*.java</include>
            <include>meridian/tls/TlsFiles.java</include>
            <include>meridian/txn/Entry.java</include>
          </sourceFileIncludes>
          <sourceFileExcludes>
            <exclude>meridian/client/ConnectionObservers.java</exclude>
            <exclude>meridian/client/Known.java</exclude>
            <exclude>meridian/client/Revisions.java</exclude>
            <exclude>meridian/client/SessionHost.java</exclude>
            <exclude>meridian/client/Wanted.java</exclude>
            <exclude>meridian/model/BatchedProgram.java</exclude>
            <exclude>meridian/model/Complaint.java</exclude>
            <exclude>meridian/model/Digest.java</exclude>
            <exclude>meridian/model/Etcd*.java</exclude>
            <exclude>meridian/model/Hlc.java</exclude>
            <exclude>meridian/model/Invariant.java</exclude>
            <exclude>meridian/model/KeyText.java</exclude>
            <exclude>meridian/model/Lane.java</exclude>
            <exclude>meridian/model/Message.java</exclude>
            <exclude>meridian/model/Migrations.java</exclude>
            <exclude>meridian/model/Observed.java</exclude>
            <exclude>meridian/model/ShardMap.java</exclude>
            <exclude>meridian/model/SqlSpace.java</exclude>
            <exclude>meridian/model/TupleParser.java</exclude>
            <exclude>meridian/model/TupleText.java</exclude>
            <exclude>meridian/model/TxnPart.java</exclude>
            <exclude>meridian/model/Write.java</exclude>
            <exclude>meridian/program/Footprint.java</exclude>
            <exclude>meridian/program/Inputs.java</exclude>
            <exclude>meridian/program/ProgramBatch.java</exclude>
            <exclude>meridian/program/ProgramCall.java</exclude>
            <exclude>meridian/program/ProgramEnd.java</exclude>
          </sourceFileExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
