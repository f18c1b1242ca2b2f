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
  <!-- Released under this name, so it holds QuorateSql and depends on all other SQL modules. -->
  <artifactId>quorate-sql</artifactId>
  <description>Assembles the SQL modules into the engine of a node.</description>

  <properties>
    <!-- Loads OpenStores, which stops the nodes of each test. -->
    <test.options>-Djunit.jupiter.extensions.autodetection.enabled=true</test.options>
    <test.forks>2</test.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raftstore</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tso</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-txn</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-parser</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-types</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-functions</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-api</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-coordination</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-catalog</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-changelog</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-index</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-binder</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-executor</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-backfill</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-optimizer</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-placement</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-ddl</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-statistics</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-upgrade</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-restore</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-plpgsql</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-feed</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-system</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-monitor</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-engine</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-subscription</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-backup</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
