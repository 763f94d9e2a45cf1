<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian-isolation-checker</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>meridian-harness</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: harness</name>
  <description>Workloads and nemeses against a live cluster, the root command, and the release archive.</description>

  <dependencies>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-coordinator</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-simulator</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-checker</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- For the extension, which only tests use, and those have JUnit: it is not in the release. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
      <plugin>
        <!-- A library that is no longer depended on must not linger on the class path. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-library-folder</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/lib</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- target/lib: what the launcher runs from in a source checkout. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>library-folder</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <!-- Last: a library folder with this file is whole, and as new as the start of its build. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>library-folder-is-whole</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${maven.multiModuleProjectDirectory}/${target.folder}/built-from" todir="${project.build.directory}/lib"
                      preservelastmodified="true" overwrite="true" failonerror="false"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Tests start more than a hundred processes, each in half the time with the launcher's cache. -->
            <id>quick-start</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <exportAntProperties>true</exportAntProperties>
              <target>
                <exec executable="${maven.multiModuleProjectDirectory}/meridian" failonerror="true">
                  <arg value="quick-start"/>
                </exec>
                <loadfile property="launcher.current" srcFile="${maven.multiModuleProjectDirectory}/target/launcher/current">
                  <filterchain>
                    <striplinebreaks/>
                  </filterchain>
                </loadfile>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <meridian.archive>${project.build.directory}/meridian-${project.version}.tar.gz</meridian.archive>
            <meridian.libraries>${maven.multiModuleProjectDirectory}/target/launcher/${launcher.current}</meridian.libraries>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- The release archive. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>release-archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <skipAssembly>${archive.skip}</skipAssembly>
              <finalName>meridian-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors>
                <descriptor>src/main/assembly/release.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
