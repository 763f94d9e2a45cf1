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

  <artifactId>meridian-harness</artifactId>
  <packaging>jar</packaging>
  <name>Meridian: test harness</name>
  <description>Runs servers inside an application's tests, on Java 25 or newer.</description>

  <properties>
    <module.name>meridian.harness</module.name>
    <module.sources>${maven.multiModuleProjectDirectory}/isolation-checker/harness/src/main/java</module.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.meridian.internal</groupId>
      <artifactId>meridian-harness</artifactId>
      <optional>true</optional>
      <!-- Only backups to S3 use these. -->
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.meridian</groupId>
      <artifactId>meridian-sql</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- These cannot be relocated: native code and Clojure sources refer to their class names. -->
    <dependency>
      <groupId>org.lmdbjava</groupId>
      <artifactId>lmdbjava</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.luben</groupId>
      <artifactId>zstd-jni</artifactId>
    </dependency>
    <dependency>
      <groupId>org.clojure</groupId>
      <artifactId>clojure</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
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
        <executions>
          <execution>
            <id>relocate</id>
            <configuration>
              <!-- Only here: the client's adapters must refer to the application's copies. -->
              <relocations combine.children="append">
                <relocation>
                  <pattern>dev.meridian.etcd</pattern>
                  <shadedPattern>meridian.shaded.dev.meridian.etcd</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>dev.meridian.v1</pattern>
                  <shadedPattern>meridian.shaded.dev.meridian.v1</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.micrometer</pattern>
                  <shadedPattern>meridian.shaded.io.micrometer</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.opentelemetry</pattern>
                  <shadedPattern>meridian.shaded.io.opentelemetry</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus</pattern>
                  <shadedPattern>meridian.shaded.io.prometheus</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.HdrHistogram</pattern>
                  <shadedPattern>meridian.shaded.org.HdrHistogram</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.LatencyUtils</pattern>
                  <shadedPattern>meridian.shaded.org.LatencyUtils</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <artifactSet>
            <excludes>
              <!-- In the client and the driver, except native transport: these servers use NIO. -->
              <exclude>dev.meridian*:meridian-client</exclude>
              <exclude>dev.meridian*:meridian-sql</exclude>
              <exclude>com.fasterxml.jackson.core:jackson-core</exclude>
              <exclude>io.netty:*</exclude>
              <exclude>io.vertx:vertx-core*</exclude>
              <exclude>io.vertx:vertx-grpc-client</exclude>
              <exclude>io.vertx:vertx-grpc-common</exclude>
              <exclude>org.postgresql:postgresql</exclude>
              <exclude>tools.jackson.core:jackson-core</exclude>
              <!-- Ordinary dependencies. -->
              <exclude>com.github.jnr:*</exclude>
              <exclude>com.github.luben:*</exclude>
              <exclude>org.clojure:*</exclude>
              <exclude>org.jspecify:*</exclude>
              <exclude>org.lmdbjava:*</exclude>
              <exclude>org.ow2.asm:*</exclude>
              <!-- Unused in tests. -->
              <exclude>com.google.code.findbugs:*</exclude>
              <exclude>org.jline:jline-native</exclude>
              <exclude>org.webjars.npm:*</exclude>
            </excludes>
          </artifactSet>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourceFileIncludes>
            <include>meridian/harness/junit/*.java</include>
            <include>meridian/harness/cluster/LocalCluster.java</include>
            <include>meridian/harness/cluster/package-info.java</include>
          </sourceFileIncludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
