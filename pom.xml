<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.meridian</groupId>
  <artifactId>meridian</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>

  <name>Meridian</name>
  <description>A sharded, geo-distributed, transactional key-value store.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <!-- First, since it takes longest: a parallel build begins modules in this order. -->
    <module>shard-server</module>
    <module>txn-client</module>
    <module>coordinator</module>
    <module>isolation-checker</module>
  </modules>

  <properties>
    <!-- The same sources give the same archive, byte for byte: every entry in it carries this time. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>

    <spdx.version>2.0.5</spdx.version>
    <vertx.version>5.2.5</vertx.version>
    <!-- The gRPC client and server of ${vertx.version} do not resolve. The two differ only in compression. -->
    <vertx-grpc.version>5.2.3</vertx-grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <caffeine.version>3.3.1</caffeine.version>
    <micrometer.version>1.18.1</micrometer.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.7.1</jline.version>
    <checker-qual.version>4.5.0</checker-qual.version>
    <!-- meridian.jdbc uses its inner classes: take a new version only when that package's tests pass. -->
    <pgjdbc.version>42.7.15</pgjdbc.version>
    <jackson.version>3.3.1</jackson.version>
    <!-- Vert.x parses JSON with the core of Jackson 2. Our code uses Jackson 3. -->
    <jackson2.version>2.23.1</jackson2.version>
    <commons-io.version>2.22.0</commons-io.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- Jackson names 3.0.1, which fails on an emoji at the end of its buffer. -->
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <zstd.version>1.6.0-3</zstd.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <slf4j.version>2.0.20</slf4j.version>
    <tink.version>1.24.0</tink.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <ycsb.version>0.17.0</ycsb.version>
    <clojure.version>1.12.8</clojure.version>
    <uplot.version>1.6.30</uplot.version>
    <selenium.version>4.55.0</selenium.version>
    <junit.version>6.1.3</junit.version>
    <!-- A version that ends with -jdk5 is the same release, built for Java 5. -->
    <bytebuddy.version>1.18.18</bytebuddy.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <surefire.version>3.7.0</surefire.version>
    <!-- Release 2 has another layout, and would rewrite a third of the sources and their history. -->
    <google-java-format.version>1.37.0</google-java-format.version>

    <!-- Below each module; the profile lint has its own. -->
    <target.folder>target</target.folder>
    <archive.skip>false</archive.skip>

    <!-- `mvn test` runs the quick tests. Many provoke warnings, so their output goes to surefire-reports. -->
    <excludedGroups>slow | extended</excludedGroups>
    <excludedIntegrationGroups>extended</excludedIntegrationGroups>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Failsafe itself ignores -DskipTests. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <format.action>apply</format.action>
    <!-- Most tests end before the optimizing compiler would pay. A module whose tests compute for long says 4. -->
    <meridian.test.tier>1</meridian.test.tier>
    <meridian.test.threads>3</meridian.test.threads>
    <!-- The JVM's own default; see the profile huge-pages. -->
    <meridian.pages>-XX:-UseLargePages</meridian.pages>

    <!-- Product flags: LMDB, Netty and protobuf reach into the JDK, and a newer JDK would warn or refuse.
         The launcher passes the same ones, and says why it inlines less. -->
    <meridian.jvm>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
      --add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED
      -XX:+UseCompactObjectHeaders
      -XX:FreqInlineSize=50 -XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 ${meridian.pages}</meridian.jvm>
    <!-- One javac argument, on one line because javac takes line breaks literally. Off: a record
         here may hold a byte[], for it copies it in and brings its own equals. The excluded fields are filled in by
         picocli and JUnit before any code of ours reads them. -->
    <errorprone.plugin>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-sources/.* -Xep:ArrayRecordComponent:OFF -Xep:MissingSummary:OFF -Xep:AddressSelection:OFF -Xep:AvoidCommonTypeNames:OFF -Xep:JdkObsolete:OFF -Xep:LongDoubleConversion:OFF -Xep:SystemConsoleNull:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=meridian -XepOpt:NullAway:TreatGeneratedAsUnannotated=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand,org.junit.jupiter.api.io.TempDir</errorprone.plugin>
    <!-- Further options of one module. -->
    <errorprone.module/>
    <!-- Concurrent tests of size limits take up to 700 MB each. -->
    <meridian.test.heap>-Xms1g -Xmx3g</meridian.test.heap>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-wire</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian.internal</groupId>
        <artifactId>meridian-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian.internal</groupId>
        <artifactId>meridian-sql</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-shell</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-backup</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-shard-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-coordinator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-federation</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-gateway</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-bench</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian.internal</groupId>
        <artifactId>meridian-harness</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.meridian</groupId>
        <artifactId>meridian-checker</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- These come before Vert.x's own list, which names older ones. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson2.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>org.yaml</groupId>
        <artifactId>snakeyaml</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <!-- It prefers Jackson 2 where both are present, so the client need not bundle Jackson 3. -->
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-core</artifactId>
        <version>${vertx.version}</version>
        <exclusions>
          <exclusion>
            <groupId>tools.jackson.core</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-common</artifactId>
        <version>${vertx-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-client</artifactId>
        <version>${vertx-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-grpc-server</artifactId>
        <version>${vertx-grpc.version}</version>
      </dependency>
      <dependency>
        <groupId>io.vertx</groupId>
        <artifactId>vertx-dependencies</artifactId>
        <version>${vertx.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-otlp</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <!-- The version that Micrometer uses. -->
        <version>1.10.0</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${pgjdbc.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-reader</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-terminal-ffm</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd.version}</version>
      </dependency>
      <!-- Without its default HTTP clients, one of which needs an older Netty. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sso</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>ssooidc</artifactId>
        <version>${aws-sdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${aws-sdk.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <!-- Only keysets need its dependencies, and backups use a raw key. -->
      <dependency>
        <groupId>com.google.crypto.tink</groupId>
        <artifactId>tink</artifactId>
        <version>${tink.version}</version>
        <exclusions>
          <exclusion>
            <groupId>com.google.protobuf</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.code.gson</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>site.ycsb</groupId>
        <artifactId>core</artifactId>
        <version>${ycsb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.clojure</groupId>
        <artifactId>clojure</artifactId>
        <version>${clojure.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Where null is possible the type says so; NullAway reads it. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${target.folder}</directory>

    <!-- Only one folder of resources is filtered, so that no ${} elsewhere is ever touched. -->
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>src/main/resources-filtered</directory>
        <filtering>true</filtering>
      </resource>
    </resources>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <propertiesEncoding>${project.build.sourceEncoding}</propertiesEncoding>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- Unit tests want throughput, and do not mind pauses. With the default sizes, loading and compiling
                 classes triggers full collections. Surefire does not report a class that runs out of memory
                 beside others, so the JVM must exit. -->
            <argLine>${meridian.jvm} ${meridian.test.heap} -XX:+UseParallelGC -XX:TieredStopAtLevel=${meridian.test.tier}
              -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m -XX:+ExitOnOutOfMemoryError</argLine>
            <!-- Many tests wait, so classes run concurrently. Those that share global state are @Isolated. -->
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled=true
                junit.jupiter.execution.parallel.mode.classes.default=concurrent
                junit.jupiter.execution.parallel.config.executor-service=WORKER_THREAD_POOL
                junit.jupiter.execution.parallel.config.strategy=fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism=${meridian.test.threads}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size=${meridian.test.threads}
              </configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${meridian.jvm} ${meridian.test.heap} -XX:TieredStopAtLevel=${meridian.test.tier}</argLine>
            <excludedGroups>${excludedIntegrationGroups}</excludedGroups>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <!-- What the editors of those show whose applications depend on a module; javadoc for the modules that name
             it, which are for applications. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <execution>
              <phase>verify</phase>
              <goals>
                <goal>jar-no-fork</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
          </configuration>
          <executions>
            <execution>
              <phase>verify</phase>
              <goals>
                <goal>jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <!-- The last release that runs on Maven 3.8, where a newer one would ask for Maven 3.9 instead of 3.10. -->
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>require-tools</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Meridian needs JDK 25 or newer, but Maven runs on ${java.version}: set JAVA_HOME to a newer JDK.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Meridian needs Maven 3.10 or newer, but this is ${maven.version}: install it from https://maven.apache.org.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- When this build began: the launcher runs what came out of it only if no source is newer. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>note-the-start</id>
            <inherited>false</inherited>
            <phase>validate</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.directory}"/>
                <touch file="${project.build.directory}/built-from"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A test that -Dtest names runs whatever its tags are, and prints its output. -->
    <profile>
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
        <excludedIntegrationGroups/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
      </properties>
    </profile>

    <!-- The slow tests instead of the quick ones. -->
    <profile>
      <id>integration</id>
      <properties>
        <excludedGroups>${excludedIntegrationGroups}</excludedGroups>
        <meridian.test.threads>1</meridian.test.threads>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>slow | extended</groups>
              <!-- A class can have quick tests too, whose report must not be overwritten. -->
              <reportNameSuffix>slow</reportNameSuffix>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Writes what .ci/run needs to start each slow test in a JVM of its own. -->
    <profile>
      <id>test-launcher</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-class-path</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <outputFile>${project.build.directory}/test.classpath</outputFile>
                </configuration>
              </execution>
              <execution>
                <id>console-launcher</id>
                <inherited>false</inherited>
                <phase>package</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifact>org.junit.platform:junit-platform-console-standalone:${junit.version}</artifact>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <stripVersion>true</stripVersion>
                  <overWriteReleases>true</overWriteReleases>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>test-options</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <echo file="${project.build.directory}/test.options">-ea ${meridian.jvm} ${meridian.test.heap}
                      -XX:+UseParallelGC -XX:MetaspaceSize=400m -XX:ReservedCodeCacheSize=240m
                      -XX:TieredStopAtLevel=${meridian.test.tier} -Dmeridian.target=${target.folder}
                      "-Dmeridian.archive=${project.build.directory}/meridian-${project.version}.tar.gz"
                      "-Dmaven.home=${maven.home}" "-Dmaven.repo.local=${settings.localRepository}"</echo>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- As in the launcher. Only a JVM for Linux knows the option. -->
    <profile>
      <id>huge-pages</id>
      <activation>
        <file>
          <exists>/sys/kernel/mm/transparent_hugepage/enabled</exists>
        </file>
      </activation>
      <properties>
        <meridian.pages>-XX:+UseTransparentHugePages</meridian.pages>
      </properties>
    </profile>

    <!-- It builds in its own folder, so that classes from a build without lint never pass for checked ones. -->
    <profile>
      <id>lint</id>
      <properties>
        <target.folder>target/lint</target.folder>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- Error Prone needs the compiler's internals, which .mvn/jvm.config opens. -->
              <compilerArgs>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- javac 25 otherwise drops type annotations that NullAway reads from class files. -->
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <!-- Off: processing (annotations without a processor are no fault), classfile (what is missing
                   from other people's jars), serial (nothing here uses Java serialization), and for main
                   sources fallthrough (protoc's code has it, and Error Prone checks ours). -->
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xlint:all,-processing,-classfile,-serial,-fallthrough</arg>
                    <arg>${errorprone.plugin} ${errorprone.module}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <!-- Tests dereference what they expect to be there, and fail where it is not; and they import short names,
                   such as `from` and `to`, that read well there. -->
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xlint:all,-processing,-classfile,-serial,-try</arg>
                    <arg>${errorprone.plugin} -Xep:NullAway:OFF -Xep:BadImport:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- `mvn -q -N -Pformat validate` formats all sources. -->
    <profile>
      <id>format</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>formatter</id>
                <phase>validate</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.google.googlejavaformat</groupId>
                      <artifactId>google-java-format</artifactId>
                      <version>${google-java-format.version}</version>
                      <classifier>all-deps</classifier>
                      <destFileName>formatter.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <useBaseVersion>true</useBaseVersion>
                  <overWriteReleases>true</overWriteReleases>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>format</id>
                <phase>validate</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.home}/bin/java</executable>
                  <arguments>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-XX:+UseParallelGC</argument>
                    <argument>${meridian.pages}</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</argument>
                    <argument>-cp</argument>
                    <argument>${project.build.directory}/formatter.jar</argument>
                    <argument>${project.basedir}/.mvn/Format.java</argument>
                    <argument>${format.action}</argument>
                    <argument>${project.basedir}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
