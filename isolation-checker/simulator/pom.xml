<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian-isolation-checker</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>meridian-simulator</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: simulator</name>
  <description>Whole clusters in virtual time, explored schedules, and the bank of mutants.</description>

  <properties>
    <!-- Tests run side by side, and the mutants of size limits take up to 700 MB each. -->
    <meridian.test.heap>-Xmx2g</meridian.test.heap>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-server</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-checker</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-gateway</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <!-- Supplies the instrumentation with which mutants replace loaded classes. -->
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy-agent</artifactId>
      <version>${bytebuddy.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Only the tests that need normal priority. A separate build with the profile simulation runs the others. -->
    <profile>
      <id>integration</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>real-time</groups>
              <failIfNoTests>true</failIfNoTests>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>simulation</id>
      <properties>
        <skipTests>false</skipTests>
        <meridian.test.tier>4</meridian.test.tier>
        <groups>slow | extended</groups>
        <excludedGroups>real-time | mutants | ${excludedIntegrationGroups}</excludedGroups>
        <failIfNoTests>true</failIfNoTests>
      </properties>
    </profile>
    <profile>
      <id>mutants</id>
      <properties>
        <skipTests>false</skipTests>
        <groups>mutants</groups>
        <excludedGroups>real-time</excludedGroups>
        <failIfNoTests>true</failIfNoTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <!-- Each mutant discards compiled code before the optimizing compiler would pay. The agent is loaded
                   at the start, because attaching it later has a timeout. -->
              <argLine>${meridian.jvm} ${meridian.test.heap} -XX:+UseParallelGC -XX:TieredStopAtLevel=1
                -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=400m
                "-javaagent:${settings.localRepository}/net/bytebuddy/byte-buddy-agent/${bytebuddy.version}/byte-buddy-agent-${bytebuddy.version}.jar"</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The launcher builds without tests, and then there is no archive of them. -->
    <profile>
      <id>with-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-coordinator</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-federation</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-server</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-cli</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-cli</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-shard-server</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian.internal</groupId>
          <artifactId>meridian-client</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-backup</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian.internal</groupId>
          <artifactId>meridian-sql</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
