<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.3.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorate-bench-raft</artifactId>
  <description>The Raft store beside other libraries, and its core alone. Built with -Pbench only.</description>

  <properties>
    <jraft.version>1.4.1</jraft.version>
    <jraft-rocksdb.version>8.8.1</jraft-rocksdb.version>
    <ratis.version>3.3.0</ratis.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- What JRaft is made for, not what Quorate's engine uses. -->
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${jraft-rocksdb.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId></dependency>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-raftstore</artifactId></dependency>
    <!-- For its network alone. -->
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId>
      <exclusions>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-tso</artifactId></exclusion>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId></exclusion>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-txn</artifactId></exclusion>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-sql</artifactId></exclusion>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-pgwire</artifactId></exclusion>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-tools</artifactId></exclusion>
        <exclusion><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></exclusion>
        <exclusion><groupId>info.picocli</groupId><artifactId>picocli</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft.version}</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
