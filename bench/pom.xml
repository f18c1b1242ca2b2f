<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>quorate-bench</artifactId>
  <packaging>pom</packaging>
  <description>The libraries of the benchmarks' Java programs, which bench/run fetches. It is no module of the build.</description>

  <dependencies>
    <dependency><groupId>io.trino.tpch</groupId><artifactId>tpch</artifactId><version>1.4</version></dependency>
    <dependency><groupId>io.trino.tpcds</groupId><artifactId>tpcds</artifactId><version>1.7</version></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
  </dependencies>
</project>
