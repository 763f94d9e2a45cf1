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

  <artifactId>meridian-sql</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: JDBC driver</name>
  <description>The JDBC driver, for Java 25 or newer. The classifier standalone also contains the client.</description>

  <properties>
    <module.name>meridian.sql</module.name>
    <module.sources>${maven.multiModuleProjectDirectory}/txn-client/sql/src/main/java</module.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.meridian.internal</groupId>
      <artifactId>meridian-sql</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-client</artifactId>
      <version>${project.version}</version>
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
        <executions>
          <execution>
            <id>relocate</id>
            <configuration>
              <artifactSet>
                <includes>
                  <include>dev.meridian.internal:meridian-sql</include>
                  <include>org.postgresql:postgresql</include>
                  <include>tools.jackson.core:jackson-core</include>
                </includes>
              </artifactSet>
            </configuration>
          </execution>
          <execution>
            <id>standalone</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>standalone</shadedClassifierName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>dev.meridian:meridian-client</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>dev.meridian:meridian-client</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/meridian/*</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>
            <include>meridian/jdbc/MeridianDriver.java</include>
          </sourceFileIncludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
