<?xml version="1.0" encoding="UTF-8"?>
<!-- The Maven plugins that scripts/package calls. That script sets revision, architecture and glibc. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.github.indexercoordinator</groupId>
  <artifactId>indexer-coordinator-packaging</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>

  <properties>
    <asciidoctor-maven-plugin.version>3.2.0</asciidoctor-maven-plugin.version>
    <jdeb.version>1.15</jdeb.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
  </properties>

  <build>
    <directory>${project.basedir}/../../target/packaging</directory>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${maven-dependency-plugin.version}</version>
        <configuration>
          <artifact>info.picocli:picocli-codegen:4.7.7</artifact>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <stripVersion>true</stripVersion>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.asciidoctor</groupId>
        <artifactId>asciidoctor-maven-plugin</artifactId>
        <version>${asciidoctor-maven-plugin.version}</version>
        <configuration>
          <backend>manpage</backend>
          <sourceDirectory>${project.build.directory}/asciidoc</sourceDirectory>
          <outputDirectory>${project.build.directory}/man</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>${jdeb.version}</version>
        <configuration>
          <skipPOMs>false</skipPOMs>
          <attach>false</attach>
          <controlDir>${project.basedir}/debian</controlDir>
          <deb>${project.build.directory}/../dist/indexer-coordinator_${revision}_${architecture}.deb</deb>
          <dataSet>
            <data>
              <type>archive</type>
              <src>${project.build.directory}/deb.tar</src>
            </data>
          </dataSet>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
