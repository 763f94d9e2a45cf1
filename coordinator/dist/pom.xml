<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.meridian</groupId>
    <artifactId>meridian-coordination</artifactId>
    <version>0.6.0</version>
  </parent>

  <artifactId>meridian-dist</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: distribution</name>
  <description>The library directory, the release archive, and tests of the whole product.</description>

  <dependencies>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-bench</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-simulator</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.meridian.internal</groupId>
      <artifactId>meridian-harness</artifactId>
    </dependency>
    <dependency>
      <!-- Faster signatures for federations. A server loads it by name, and works without it. -->
      <groupId>software.amazon.cryptools</groupId>
      <artifactId>AmazonCorrettoCryptoProvider</artifactId>
      <!-- Release 2.6.0 does not resolve with this classifier. -->
      <version>2.5.0</version>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.commonmark</groupId>
      <artifactId>commonmark</artifactId>
      <version>0.33.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <!-- This module has no classes, and Maven warns of an empty jar. -->
    <resources>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>

    <plugins>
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
          <execution>
            <id>licence-texts</id>
            <phase>package</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${archive.skip}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>org.spdx</groupId>
                  <artifactId>java-spdx-library</artifactId>
                  <version>${spdx.version}</version>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <destFileName>spdx.jar</destFileName>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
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
            <!-- The archive has no sources except examples, so its pages refer to them differently. -->
            <id>release-contents</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${archive.skip}</skip>
              <target>
                <delete dir="${project.build.directory}/release"/>
                <copy todir="${project.build.directory}/release" encoding="UTF-8">
                  <fileset dir="${maven.multiModuleProjectDirectory}" includes="README.md docs/**/*.md"/>
                  <filterchain>
                    <tokenfilter>
                      <replaceregex pattern="(txn-client|isolation-checker)/[\w/]+/examples?/(\w+\.java)" replace="examples/\2" flags="g"/>
                      <replacestring from="txn-client/examples/job-queue" to="examples/job-queue"/>
                      <replaceregex pattern="\[([^]]+)]\((\.\./)*(coordinator|isolation-checker|shard-server|txn-client)/[^)]*\)"
                                    replace="\1" flags="g"/>
                      <replaceregex pattern="^(    +)mvn (?!.*examples/)" replace="\1# In a source checkout:${line.separator}\0"/>
                    </tokenfilter>
                  </filterchain>
                </copy>
                <copy todir="${project.build.directory}/release/examples" flatten="true">
                  <fileset dir="${maven.multiModuleProjectDirectory}" excludes="**/package-info.java">
                    <include name="txn-client/examples/src/main/**/*.java"/>
                    <include name="isolation-checker/*/src/test/**/example/AccountsIT.java"/>
                  </fileset>
                </copy>
                <copy file="${maven.multiModuleProjectDirectory}/txn-client/published/sql/${target.folder}/meridian-sql-${project.version}-standalone.jar"
                      todir="${project.build.directory}/release/driver"/>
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
            <meridian.target>${target.folder}</meridian.target>
            <maven.settings>${session.request.userSettingsFile.path}</maven.settings>
            <maven.home>${maven.home}</maven.home>
            <maven.repo.local>${settings.localRepository}</maven.repo.local>
            <meridian.libraries>${maven.multiModuleProjectDirectory}/target/launcher/${launcher.current}</meridian.libraries>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>third-party-licences</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${archive.skip}</skip>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <classpath/>
                <argument>${project.basedir}/src/main/assembly/ThirdParty.java</argument>
                <argument>${project.basedir}/src/main/assembly/libraries.txt</argument>
                <argument>${project.build.directory}/spdx.jar</argument>
                <argument>${project.build.directory}/THIRD-PARTY.txt</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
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

  <profiles>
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
          <artifactId>meridian-backup</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-gateway</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- The launcher's build leaves out the published libraries. -->
    <profile>
      <id>published</id>
      <activation>
        <property>
          <name>!archive.skip</name>
        </property>
      </activation>
      <dependencies>
        <!-- Only orders the build: relocated classes must stay off the class path. -->
        <dependency>
          <groupId>dev.meridian</groupId>
          <artifactId>meridian-harness</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
          <type>pom</type>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
