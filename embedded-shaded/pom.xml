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
  <artifactId>quorate-embedded-shaded</artifactId>
  <description>quorate-embedded in one jar, with its libraries relocated to io.quorate.shaded.</description>

  <dependencies>
    <!-- Optional, so that projects do not inherit what the jar contains. -->
    <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId><optional>true</optional>
      <exclusions>
        <exclusion><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- The application shares the driver and the logging API. The native code of RocksDB and zstd refers to their classes by name. -->
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>${project.basedir}/..</directory>
        <includes><include>LICENSE</include><include>NOTICE</include></includes>
        <targetPath>META-INF/licenses</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>licences</id>
            <phase>prepare-package</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>io.quorate,org.postgresql,org.slf4j,org.rocksdb,com.github.luben</excludeGroupIds>
              <includes>META-INF/*LICENSE*,META-INF/*NOTICE*</includes>
              <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
              <outputDirectory>${project.build.outputDirectory}/META-INF/licenses</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the first one's result. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>org.postgresql:*</exclude>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>org.rocksdb:*</exclude>
                  <exclude>com.github.luben:*</exclude>
                  <!-- Annotations. -->
                  <exclude>org.jspecify:*</exclude>
                  <exclude>org.apiguardian:*</exclude>
                  <exclude>org.checkerframework:*</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- Descriptions of the original jars, and files for build tools. -->
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/*</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>codegen/**</exclude>
                    <exclude>**/*.proto</exclude>
                    <!-- Variants of classes for particular Java versions; the base classes run on all. -->
                    <exclude>META-INF/versions/**</exclude>
                    <!-- The application would load these providers, such as Calcite's JDBC drivers. -->
                    <exclude>META-INF/services/java.*</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
              <relocations>
                <relocation><pattern>assets.org.</pattern><shadedPattern>io.quorate.shaded.assets.org.</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml.</pattern><shadedPattern>io.quorate.shaded.com.fasterxml.</shadedPattern></relocation>
                <relocation><pattern>com.google.</pattern><shadedPattern>io.quorate.shaded.com.google.</shadedPattern></relocation>
                <relocation><pattern>com.ibm.icu.</pattern><shadedPattern>io.quorate.shaded.com.ibm.icu.</shadedPattern></relocation>
                <relocation><pattern>com.jayway.</pattern><shadedPattern>io.quorate.shaded.com.jayway.</shadedPattern></relocation>
                <relocation><pattern>com.ongres.</pattern><shadedPattern>io.quorate.shaded.com.ongres.</shadedPattern></relocation>
                <relocation><pattern>io.netty.</pattern><shadedPattern>io.quorate.shaded.io.netty.</shadedPattern></relocation>
                <relocation><pattern>io.prometheus.</pattern><shadedPattern>io.quorate.shaded.io.prometheus.</shadedPattern></relocation>
                <relocation><pattern>net.minidev.</pattern><shadedPattern>io.quorate.shaded.net.minidev.</shadedPattern></relocation>
                <relocation><pattern>org.apache.</pattern><shadedPattern>io.quorate.shaded.org.apache.</shadedPattern></relocation>
                <relocation><pattern>org.bouncycastle.</pattern><shadedPattern>io.quorate.shaded.org.bouncycastle.</shadedPattern></relocation>
                <relocation><pattern>org.codehaus.</pattern><shadedPattern>io.quorate.shaded.org.codehaus.</shadedPattern></relocation>
                <relocation><pattern>org.joou.</pattern><shadedPattern>io.quorate.shaded.org.joou.</shadedPattern></relocation>
                <relocation><pattern>org.json.</pattern><shadedPattern>io.quorate.shaded.org.json.</shadedPattern></relocation>
                <relocation><pattern>org.locationtech.</pattern><shadedPattern>io.quorate.shaded.org.locationtech.</shadedPattern></relocation>
                <relocation><pattern>org.objectweb.</pattern><shadedPattern>io.quorate.shaded.org.objectweb.</shadedPattern></relocation>
                <relocation><pattern>org.pentaho.</pattern><shadedPattern>io.quorate.shaded.org.pentaho.</shadedPattern></relocation>
                <relocation><pattern>org.tartarus.</pattern><shadedPattern>io.quorate.shaded.org.tartarus.</shadedPattern></relocation>
                <relocation><pattern>org.yaml.</pattern><shadedPattern>io.quorate.shaded.org.yaml.</shadedPattern></relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
