<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-sql-monitor</artifactId>
  <description>Statistics, traces and the stored history of statements, with their views.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-parser</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-types</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-api</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-catalog</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-executor</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-placement</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-statistics</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-system</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sim</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
