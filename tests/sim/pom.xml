<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.4.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-tests-sim</artifactId>
  <description>Whole clusters in the simulator.</description>

  <!-- The same code runs for minutes, so the JIT's top tier pays: it halves the time of a seed.
       The limits on inlining are those of a node. -->
  <properties><test.jit>-XX:InlineSmallCode=1000 -XX:FreqInlineSize=150</test.jit></properties>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raftstore</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tso</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-txn</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <!-- Simulated time does not pass while a seed waits for a processor, so seeds run at nice 5 and yield to the
         suites beside them, whose time is real. Without root, the JVM would warn that it cannot raise priorities. -->
    <profile>
      <id>linux</id>
      <activation><os><name>linux</name></os></activation>
      <properties>
        <test.priority>-XX:ThreadPriorityPolicy=1 -XX:JavaPriority5_To_OSPriority=5 -XX:CompilerThreadPriority=0 -XX:VMThreadPriority=0 -XX:-PrintWarnings</test.priority>
      </properties>
    </profile>
  </profiles>
</project>
