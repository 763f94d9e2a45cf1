<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>release</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <fileSets>
    <!-- The sources and the manual, so that every link and command works as it does in a checkout. The launcher
         runs what is in lib, and builds nothing.

         This lists what belongs in a release, by kind of file. A checkout also holds what was run in it: private
         keys, passwords, Terraform state and variables, data directories. The build does not need Git. -->
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory/>
      <includes>
        <include>LICENSE</include>
        <include>README.md</include>
        <include>%regex[docs/.*\.(md|svg)]</include>
        <include>pom.xml</include>
        <include>.mvn/*.config</include>
        <include>.mvn/*.java</include>
        <include>%regex[(coordinator|isolation-checker|shard-server|txn-client)/(.*/)?pom\.xml]</include>
        <include>%regex[(coordinator|isolation-checker|shard-server|txn-client)/(.*/)?src/.*\.(java|kt|clj|proto)]</include>
        <include>%regex[(coordinator|isolation-checker|shard-server|txn-client)/(.*/)?src/.*\.(txt|csv|sql|xml|properties|jsonl|gz|zst)]</include>
        <include>%regex[(coordinator|isolation-checker|shard-server|txn-client)/(.*/)?src/.*/META-INF/(services/[^/]*|spring\.factories)]</include>
        <include>%regex[terraform/.*\.(md|tf|tftest\.hcl|tfmock\.hcl|sh|service|timer|java)]</include>
      </includes>
      <excludes>
        <exclude>**/target/**</exclude>
        <exclude>**/.terraform/**</exclude>
        <exclude>**/*override.tf</exclude>
      </excludes>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory/>
      <includes>
        <include>meridian</include>
        <include>.ci/run</include>
        <include>terraform/check</include>
        <include>terraform/image/build</include>
        <include>terraform/tests/image/run</include>
        <include>terraform/tests/machine/boot</include>
        <include>txn-client/sql/examples/*.sh</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}</directory>
      <outputDirectory/>
      <includes>
        <include>THIRD-PARTY.txt</include>
        <include>lib/*.jar</include>
      </includes>
      <fileMode>0644</fileMode>
    </fileSet>
  </fileSets>
</assembly>
