<?xml version="1.0" encoding="UTF-8"?>
<!-- Kafka's own jars for the lab's brokers. Stand-alone on purpose: they never reach the lab's class path. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.kafkarecovery</groupId>
  <artifactId>kafka-dist</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>A Kafka release, as jars</name>

  <properties>
    <kafka.version>4.4.0</kafka.version>
    <logback.version>1.6.10</logback.version>
    <slf4j.version>2.0.20</slf4j.version>
  </properties>

  <!-- Logback needs SLF4J 2; Kafka is compiled against 1.7 and runs on both. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-tools</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <!-- Tools that are run by hand use Logback. The nodes get Kafka's own binding from logging.xml. -->
            <excludeArtifactIds>slf4j-reload4j,slf4j-log4j12</excludeArtifactIds>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
