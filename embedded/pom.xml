<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.7.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-embedded</artifactId>
  <description>A cluster inside the JVM that fails on command, and its JUnit 5 extension.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-pgwire</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-node</artifactId></dependency>
    <!-- No class here uses it. Programs written against 0.3.0 get the tools, the labs, the simulator, S3 and HikariCP
         through it; others can exclude it. -->
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId>
      <exclusions>
        <!-- Only the command line exports traces. -->
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>*</artifactId></exclusion>
        <!-- Only the prompt of the shell needs a terminal. -->
        <exclusion><groupId>org.jline</groupId><artifactId>*</artifactId></exclusion>
        <!-- The application chooses its own logging. -->
        <exclusion><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
