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
  <artifactId>quorate-sql-backup</artifactId>
  <description>The cluster's side of backups, restores and recovery.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tso</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-txn</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-parser</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-types</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-api</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-coordination</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-catalog</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-placement</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-ddl</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-restore</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-feed</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-engine</artifactId></dependency>
  </dependencies>
</project>
