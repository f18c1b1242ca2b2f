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
  <artifactId>quorate-sql-index</artifactId>
  <description>The structures and searches of vector and inverted indexes.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tso</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-txn</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-types</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-functions</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-catalog</artifactId></dependency>
  </dependencies>
</project>
