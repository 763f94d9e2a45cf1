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

  <artifactId>meridian-published</artifactId>
  <packaging>pom</packaging>
  <name>Meridian: published libraries</name>
  <description>The jars that applications depend on, with third-party classes relocated to meridian.shaded.</description>

  <!-- Each builds on the one before it and bundles only what that lacks, so all share one relocation. Their
       dependencies on internal modules are optional, which keeps those from being inherited within this build. -->
  <modules>
    <module>client</module>
    <module>sql</module>
    <module>harness</module>
  </modules>

  <properties>
    <!-- The jar plugin packs the internal module's sources instead. -->
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <build>
    <resources>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <targetPath>META-INF/meridian</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <executions>
            <execution>
              <id>licence-texts</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>copy</goal>
              </goals>
              <configuration>
                <artifact>org.spdx:java-spdx-library:${spdx.version}</artifact>
                <outputDirectory>${project.build.directory}</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <executions>
            <execution>
              <id>third-party-licences</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>exec</goal>
              </goals>
              <configuration>
                <executable>${java.home}/bin/java</executable>
                <arguments>
                  <argument>-XX:TieredStopAtLevel=1</argument>
                  <argument>-cp</argument>
                  <classpath/>
                  <argument>${maven.multiModuleProjectDirectory}/coordinator/dist/src/main/assembly/ThirdParty.java</argument>
                  <argument>${maven.multiModuleProjectDirectory}/coordinator/dist/src/main/assembly/libraries.txt</argument>
                  <argument>${project.build.directory}/java-spdx-library-${spdx.version}.jar</argument>
                  <argument>${project.build.outputDirectory}/META-INF/meridian/THIRD-PARTY.txt</argument>
                </arguments>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <!-- Otherwise a second build would start from the previous shaded jar, and keep its classes. -->
            <forceCreation>true</forceCreation>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
          <executions>
            <execution>
              <id>sources</id>
              <phase>verify</phase>
              <goals>
                <goal>jar</goal>
              </goals>
              <configuration>
                <classifier>sources</classifier>
                <classesDirectory>${module.sources}</classesDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <executions>
            <execution>
              <id>relocate</id>
              <phase>package</phase>
              <goals>
                <goal>shade</goal>
              </goals>
              <configuration>
                <dependencyReducedPomLocation>${project.build.directory}/published.pom</dependencyReducedPomLocation>
                <relocations>
                  <!-- This also renames Netty's system properties. -->
                  <relocation>
                    <pattern>io.netty</pattern>
                    <shadedPattern>meridian.shaded.io.netty</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.vertx</pattern>
                    <shadedPattern>meridian.shaded.io.vertx</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.fasterxml.jackson</pattern>
                    <shadedPattern>meridian.shaded.com.fasterxml.jackson</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>tools.jackson</pattern>
                    <shadedPattern>meridian.shaded.tools.jackson</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.snakeyaml</pattern>
                    <shadedPattern>meridian.shaded.org.snakeyaml</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.github.benmanes.caffeine</pattern>
                    <shadedPattern>meridian.shaded.com.github.benmanes.caffeine</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.google</pattern>
                    <shadedPattern>meridian.shaded.com.google</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.apache.commons.io</pattern>
                    <shadedPattern>meridian.shaded.org.apache.commons.io</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.bouncycastle</pattern>
                    <shadedPattern>meridian.shaded.org.bouncycastle</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.jline</pattern>
                    <shadedPattern>meridian.shaded.org.jline</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.postgresql</pattern>
                    <shadedPattern>meridian.shaded.org.postgresql</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>org.yaml</pattern>
                    <shadedPattern>meridian.shaded.org.yaml</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>picocli</pattern>
                    <shadedPattern>meridian.shaded.picocli</shadedPattern>
                  </relocation>
                  <!-- Resources and system properties that the application's own copies also read. -->
                  <relocation>
                    <pattern>META-INF/vertx/</pattern>
                    <shadedPattern>META-INF/meridian/vertx/</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>vertx.logger-delegate</pattern>
                    <shadedPattern>meridian.shaded.vertx.logger-delegate</shadedPattern>
                  </relocation>
                </relocations>
                <filters>
                  <filter>
                    <artifact>*:*</artifact>
                    <excludes>
                      <exclude>module-info.class</exclude>
                      <exclude>google/protobuf/**</exclude>
                      <exclude>**/*.proto</exclude>
                      <exclude>*.binpb</exclude>
                      <!-- Signatures, indexes, notices (which THIRD-PARTY.txt contains) and manifests. The
                           transformer below still copies this module's own manifest. -->
                      <exclude>%regex[META-INF/(?!spring.factories)[^/]+]</exclude>
                      <exclude>%regex[META-INF/(jline|licenses|maven|native-image|proguard|versions)/.*]</exclude>
                      <!-- The application must not discover the bundled libraries. -->
                      <exclude>META-INF/services/java.security.Provider</exclude>
                      <exclude>META-INF/services/reactor.*</exclude>
                    </excludes>
                  </filter>
                  <filter>
                    <artifact>org.postgresql:postgresql</artifact>
                    <excludes>
                      <exclude>META-INF/services/java.sql.Driver</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <sourcepath>${module.sources}</sourcepath>
            <legacyMode>true</legacyMode>
            <detectOfflineLinks>false</detectOfflineLinks>
            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <!-- The profile lint activates this plugin everywhere, but this module bundles no library. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
