<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>meridian-simulations</artifactId>
  <name>Meridian: simulations</name>
  <description>
    Runs the simulator's slow tests for the profile ci. Maven builds a module only after the tests of those it needs,
    and nothing needs this one. So these tests, in virtual time, run while those of the harness wait for real time.
  </description>

  <properties>
    <meridian.test.tier>4</meridian.test.tier>
    <!-- Tests run side by side, and the mutants of size limits take up to 700 MB each. -->
    <meridian.test.heap>-Xmx2g</meridian.test.heap>
    <jvm>${project.basedir}/bin/java</jvm>
    <failIfNoTests>true</failIfNoTests>
    <skipITs>true</skipITs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-simulator</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-coordinator</artifactId>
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
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-backup</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-backup</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Supplies the instrumentation with which mutants replace loaded classes. -->
    <dependency>
      <groupId>net.bytebuddy</groupId>
      <artifactId>byte-buddy-agent</artifactId>
      <version>${bytebuddy.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testSourceDirectory>../../isolation-checker/simulator/src/test/java</testSourceDirectory>
    <testResources>
      <testResource>
        <directory>../../isolation-checker/simulator/src/test/resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- For bin/java. Surefire points JAVA_HOME at this folder, so with that the script would run itself. -->
          <environmentVariables>
            <BUILD_JAVA_HOME>${java.home}</BUILD_JAVA_HOME>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludes>
                <exclude>**/MutantHuntTest.java</exclude>
              </excludes>
            </configuration>
          </execution>
          <!-- Each mutant discards compiled code before the optimizing compiler would pay. -->
          <execution>
            <id>mutants</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <test>MutantHuntTest</test>
              <argLine>${meridian.jvm} ${meridian.test.heap} -XX:+UseParallelGC -XX:TieredStopAtLevel=1
                -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=400m -XX:+EnableDynamicAgentLoading</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
