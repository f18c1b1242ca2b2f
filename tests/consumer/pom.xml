<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: a user's project does not inherit Quorate's dependency management. -->
  <groupId>io.quorate</groupId>
  <artifactId>quorate-tests-consumer</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <description>Lists the libraries that a user of quorate-embedded gets, for LibraryVersionsTest.</description>

  <dependencies>
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>test-compile</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <excludeGroupIds>io.quorate</excludeGroupIds>
              <outputFile>${project.build.directory}/libraries.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
