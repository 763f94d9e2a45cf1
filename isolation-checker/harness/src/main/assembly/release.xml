<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>release</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <fileSets>
    <!-- The sources with their pages, in which every link and every command works as it does in a checkout.
         The launcher runs what is in lib, and builds nothing. -->
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory/>
      <includes>
        <include>LICENSE</include>
        <include>README.md</include>
        <include>pom.xml</include>
        <include>.mvn/**</include>
        <include>.ci/simulations/pom.xml</include>
        <include>coordinator/**</include>
        <include>isolation-checker/**</include>
        <include>shard-server/**</include>
        <include>terraform/**</include>
        <include>txn-client/**</include>
      </includes>
      <excludes>
        <exclude>**/target/**</exclude>
        <!-- What Terraform leaves where it was tried. -->
        <exclude>**/.terraform/**</exclude>
        <exclude>**/*.tfstate*</exclude>
        <exclude>terraform/examples/local/cluster/**</exclude>
        <!-- These are below. -->
        <exclude>terraform/check</exclude>
        <exclude>terraform/image/build</exclude>
        <exclude>terraform/tests/image/run</exclude>
        <exclude>terraform/tests/machine/boot</exclude>
        <exclude>txn-client/sql/examples/packages.sh</exclude>
      </excludes>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory/>
      <includes>
        <include>meridian</include>
        <include>.ci/run</include>
        <include>.ci/simulations/bin/java</include>
        <include>terraform/check</include>
        <include>terraform/image/build</include>
        <include>terraform/tests/image/run</include>
        <include>terraform/tests/machine/boot</include>
        <include>txn-client/sql/examples/packages.sh</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/lib</directory>
      <outputDirectory>lib</outputDirectory>
      <includes>
        <include>*.jar</include>
      </includes>
      <fileMode>0644</fileMode>
    </fileSet>
  </fileSets>
</assembly>
