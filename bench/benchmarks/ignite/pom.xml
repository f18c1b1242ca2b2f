<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>quorate-bench-ignite</artifactId>
  <version>0</version>
  <description>The libraries of `bench/run ignite`: Ignite's server and client, and pgjdbc.</description>
  <!-- It has no parent, so that Ignite gets its own versions of Calcite and RocksDB. -->

  <properties><ignite.version>3.1.0</ignite.version></properties>

  <dependencies>
    <dependency><groupId>org.apache.ignite</groupId><artifactId>ignite-runner</artifactId><version>${ignite.version}</version></dependency>
    <dependency><groupId>org.apache.ignite</groupId><artifactId>ignite-client</artifactId><version>${ignite.version}</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
  </dependencies>
</project>
