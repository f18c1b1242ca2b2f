<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>A distributed SQL database that speaks the PostgreSQL protocol.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- The order of this list is the only allowed order of dependency; tests/tidy keeps it. .mvn/maven.config builds two
       modules at a time, so tests/sim runs beside the other suites and takes the time in which they wait. -->
  <modules>
    <module>tests/support</module>
    <module>common</module>
    <module>sim</module>
    <module>raftstore</module>
    <module>tso</module>
    <module>region</module>
    <module>txn</module>
    <module>sql/parser</module>
    <module>sql/types</module>
    <module>sql/functions</module>
    <module>sql/api</module>
    <module>sql/coordination</module>
    <module>sql/catalog</module>
    <module>sql/changelog</module>
    <module>sql/index</module>
    <module>sql/binder</module>
    <module>sql/executor</module>
    <module>sql/backfill</module>
    <module>sql/optimizer</module>
    <module>sql/placement</module>
    <module>sql/ddl</module>
    <module>sql/statistics</module>
    <module>sql/upgrade</module>
    <module>sql/restore</module>
    <module>sql/plpgsql</module>
    <module>sql/feed</module>
    <module>sql/system</module>
    <module>sql/monitor</module>
    <module>sql/engine</module>
    <module>sql/subscription</module>
    <module>sql/backup</module>
    <module>sql/assembly</module>
    <module>pgwire</module>
    <module>node</module>
    <module>tools</module>
    <module>labs</module>
    <module>server</module>
    <module>embedded</module>
    <module>tests/sqllogic</module>
    <module>tests/sim</module>
    <module>tests/cluster</module>
    <module>tests/clients</module>
    <module>tests/consumer</module>
    <module>tests/tidy</module>
    <module>tests/lint</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <calcite.version>1.43.0</calcite.version>
    <netty.version>4.2.22.Final</netty.version>
    <datasketches.version>9.1.0</datasketches.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <zstd.version>1.6.0-3</zstd.version>
    <pgjdbc.version>42.7.15</pgjdbc.version>
    <hikari.version>7.1.0</hikari.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jline.version>4.7.1</jline.version>
    <picocli.version>4.7.7</picocli.version>
    <uplot.version>1.6.30</uplot.version>
    <jspecify.version>1.0.1</jspecify.version>
    <guava.version>33.8.0-jre</guava.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
    <commons-text.version>1.15.0</commons-text.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <jackson.version>2.23.1</jackson.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <icu4j.version>79.1</icu4j.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <prometheus.version>1.10.0</prometheus.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <stringprep.version>2.4</stringprep.version>
    <!-- Indexes store its stems. Lucene 10 has later stemmers than PostgreSQL 15. -->
    <lucene.version>9.12.3</lucene.version>

    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <flyway.version>13.15.0</flyway.version>
    <hibernate.version>7.4.18.Final</hibernate.version>
    <jooq.version>3.21.10</jooq.version>
    <archunit.version>1.5.1</archunit.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- true runs the longer forms of tests that have one; -Pfull sets it. -->
    <quorate.full>false</quorate.full>
    <excludedGroups>long</excludedGroups>
    <!-- Test JVMs live for a minute or two. Without the JIT's top tier they need far less CPU, so modules whose
         tests start no node processes and no parallel seeds run two at a time. tests/sim is the exception. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <!-- For longer runs. The top tier inlines little and takes only the hottest methods, or compiling would cost as much as it saves. -->
    <test.topTier>-XX:InlineSmallCode=1000 -XX:FreqInlineSize=50 -XX:Tier4InvocationThreshold=20000 -XX:Tier4MinInvocationThreshold=2400 -XX:Tier4CompileThreshold=60000</test.topTier>
    <test.forks>1</test.forks>
    <!-- Flags that only Linux has; see the profile named linux. -->
    <test.pages></test.pages>
    <!-- Further flags for the test JVMs of one module. -->
    <test.options></test.options>
    <!-- Node processes of tests live for seconds: the second compiler would never earn its time, and
         the other suites have verified the same classes. -->
    <test.nodeOptions>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.nodeOptions>
    <!-- What every test JVM gets: a heap, metaspace and code cache whose growth causes no full collection, the simulator's one reflection, and native code without a warning. -->
    <test.jvm>${test.jit} ${test.pages} ${test.options} -Xms2g -Xmx2g -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=240m -Xss8m -XX:+UseParallelGC --add-opens=java.base/java.lang=ALL-UNNAMED --enable-native-access=ALL-UNNAMED</test.jvm>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-raftstore</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-tso</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-txn</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-parser</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-types</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-functions</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-coordination</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-catalog</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-changelog</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-index</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-binder</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-executor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-backfill</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-optimizer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-placement</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-ddl</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-statistics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-upgrade</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-restore</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-plpgsql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-feed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-system</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-monitor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-subscription</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-pgwire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-tools</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-labs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-embedded-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sim</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-region</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.quorate</groupId><artifactId>quorate-sql</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.calcite</groupId><artifactId>calcite-core</artifactId><version>${calcite.version}</version>
        <exclusions>
          <!-- Remote drivers, pools and geometry: nothing the planner touches. -->
          <exclusion><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId></exclusion>
          <exclusion><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId></exclusion>
          <exclusion><groupId>org.apache.commons</groupId><artifactId>commons-dbcp2</artifactId></exclusion>
          <exclusion><groupId>org.locationtech.proj4j</groupId><artifactId>proj4j</artifactId></exclusion>
          <exclusion><groupId>com.yahoo.datasketches</groupId><artifactId>sketches-core</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.apache.calcite</groupId><artifactId>calcite-linq4j</artifactId><version>${calcite.version}</version></dependency>
      <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId><version>${datasketches.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${pgjdbc.version}</version></dependency>
      <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>${hikari.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk14</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${error-prone.version}</version></dependency>
      <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId><version>3.55.1</version></dependency>
      <dependency><groupId>org.jooq</groupId><artifactId>joou-java-6</artifactId><version>0.9.5</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang3.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-text</artifactId><version>${commons-text.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>${commons-codec.version}</version></dependency>
      <dependency>
        <groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version>
        <!-- Only the Snowball stemmers and the stop words are used, and they need nothing else. -->
        <exclusions>
          <exclusion><groupId>org.apache.lucene</groupId><artifactId>lucene-core</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpg-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <!-- Requests go through the JDK's HTTP client. -->
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <!-- The SDK loads it for web identities and assumed roles. -->
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId><version>${opentelemetry.version}</version>
        <!-- As for S3. -->
        <exclusions>
          <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><version>${opentelemetry.version}</version></dependency>
      <dependency><groupId>org.reactivestreams</groupId><artifactId>reactive-streams</artifactId><version>1.0.4</version></dependency>
      <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId><version>${icu4j.version}</version></dependency>
      <dependency><groupId>com.ongres.stringprep</groupId><artifactId>saslprep</artifactId><version>${stringprep.version}</version></dependency>
      <dependency><groupId>com.ongres.stringprep</groupId><artifactId>stringprep</artifactId><version>${stringprep.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><version>${flyway.version}</version></dependency>
      <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><version>${hibernate.version}</version></dependency>
      <dependency><groupId>org.jooq</groupId><artifactId>jooq</artifactId><version>${jooq.version}</version></dependency>
      <!-- Hibernate and AssertJ ask for different versions. -->
      <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><version>1.18.18</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId><version>${google-java-format.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version><configuration><argLine>${test.jvm} -Dquorate.full=${quorate.full}</argLine></configuration></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm}</argLine>
            <forkCount>${test.forks}</forkCount>
            <environmentVariables><QUORATE_JAVA_OPTS>${test.nodeOptions}</QUORATE_JAVA_OPTS></environmentVariables>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables><quorate.full>${quorate.full}</quorate.full></systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <release>25</release>
          <parameters>true</parameters>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-path,-processing,-serial</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>rules</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <exclude>org.lz4:*</exclude>
                    <exclude>net.jqwik:*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>has-tests</id>
      <activation><file><exists>src/test/java</exists></file></activation>
      <dependencies>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-tests-support</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- Tells tests/run how to start the JVMs of a module's tests. -->
    <profile>
      <id>test-runner</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>describe-test-jvm</id>
                <phase>verify</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <echo file="target/test-jvm.txt">${test.jvm}&#10;${test.nodeOptions}&#10;${toString:maven.test.classpath}</echo>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>linux</id>
      <activation><os><name>linux</name></os></activation>
      <properties><test.pages>-XX:+UseTransparentHugePages -Xlog:pagesize=off</test.pages></properties>
    </profile>
    <!-- Shading is slow, so the default build leaves it out. -->
    <profile>
      <id>shaded</id>
      <modules><module>embedded-shaded</module><module>tests/shaded</module></modules>
    </profile>
    <profile>
      <id>full</id>
      <modules><module>embedded-shaded</module><module>tests/shaded</module></modules>
      <properties><quorate.full>true</quorate.full>
        <excludedGroups></excludedGroups><test.jit>${test.topTier}</test.jit></properties>
    </profile>
  </profiles>
</project>
