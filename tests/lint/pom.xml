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
  <artifactId>quorate-tests-lint</artifactId>
  <packaging>pom</packaging>
  <description>Error Prone and NullAway over the sources and tests of all modules.</description>

  <!-- This module depends on no other, so it runs from the start, on the processor that their chain leaves idle, and
       Error Prone starts twice instead of twice per module. Its classes are not used. SourceTest checks the folders below. -->
  <properties>
    <!-- Checks for libraries that Quorate does not use. They would still look at every call. -->
    <error-prone.unused>-Xep:ASTHelpersSuggestions:OFF -Xep:AutoValueConstructorOrderChecker:OFF -Xep:AutoValueSubclassLeaked:OFF -Xep:BundleDeserializationCast:OFF -Xep:DirectInvocationOnMock:OFF -Xep:DoNotMock:OFF -Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF -Xep:FloggerPerWithoutRateLimit:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF -Xep:GuiceNestedCombine:OFF -Xep:IsLoggableTagLength:OFF -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF -Xep:JodaWithDurationAddedLong:OFF -Xep:LiteByteStringUtf8:OFF -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MislabeledAndroidString:OFF -Xep:MixedDescriptors:OFF -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF -Xep:MockitoUsage:OFF -Xep:OutlineNone:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:ProtoBuilderReturnValueIgnored:OFF -Xep:ProtoDurationGetSecondsGetNano:OFF -Xep:ProtoTimestampGetSecondsGetNano:OFF -Xep:ProtoTruthMixedDescriptors:OFF -Xep:ProtocolBufferOrdinal:OFF -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RobolectricShadowDirectlyOn:OFF -Xep:RxReturnValueIgnored:OFF -Xep:SetUnrecognized:OFF -Xep:ShouldHaveEvenArgs:OFF -Xep:TreeToString:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF -Xep:TruthIncompatibleType:OFF -Xep:WakelockReleasedDangerously:OFF</error-prone.unused>
  </properties>

  <!-- The libraries that the modules compile against. -->
  <dependencies>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId></dependency>
    <dependency><groupId>com.ongres.stringprep</groupId><artifactId>saslprep</artifactId></dependency>
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId></dependency>
    <dependency><groupId>org.apache.calcite</groupId><artifactId>calcite-core</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-text</artifactId></dependency>
    <dependency><groupId>org.apache.datasketches</groupId><artifactId>datasketches-java</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.jooq</groupId><artifactId>jooq</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <fork>true</fork>
          <compilerArgs combine.children="append">
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseParallelGC</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
            <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
            <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
            <arg>-J-XX:+UnlockDiagnosticVMOptions</arg>
            <arg>-J-XX:-BytecodeVerificationRemote</arg>
            <arg>-J-Xms2g</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
            <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>sources</id>
            <phase>compile</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/../../tests/support/src/main/java</root>
                <root>${project.basedir}/../../common/src/main/java</root>
                <root>${project.basedir}/../../sim/src/main/java</root>
                <root>${project.basedir}/../../raftstore/src/main/java</root>
                <root>${project.basedir}/../../tso/src/main/java</root>
                <root>${project.basedir}/../../region/src/main/java</root>
                <root>${project.basedir}/../../txn/src/main/java</root>
                <root>${project.basedir}/../../sql/parser/src/main/java</root>
                <root>${project.basedir}/../../sql/types/src/main/java</root>
                <root>${project.basedir}/../../sql/functions/src/main/java</root>
                <root>${project.basedir}/../../sql/api/src/main/java</root>
                <root>${project.basedir}/../../sql/coordination/src/main/java</root>
                <root>${project.basedir}/../../sql/catalog/src/main/java</root>
                <root>${project.basedir}/../../sql/binder/src/main/java</root>
                <root>${project.basedir}/../../sql/executor/src/main/java</root>
                <root>${project.basedir}/../../sql/optimizer/src/main/java</root>
                <root>${project.basedir}/../../sql/ddl/src/main/java</root>
                <root>${project.basedir}/../../sql/engine/src/main/java</root>
                <root>${project.basedir}/../../pgwire/src/main/java</root>
                <root>${project.basedir}/../../node/src/main/java</root>
                <root>${project.basedir}/../../tools/src/main/java</root>
                <root>${project.basedir}/../../labs/src/main/java</root>
                <root>${project.basedir}/../../server/src/main/java</root>
                <root>${project.basedir}/../../embedded/src/main/java</root>
              </compileSourceRoots>
              <compilerArgs combine.children="append">
                <arg>${error-prone.plugin} ${error-prone.unused} -Xep:NullAway:ERROR</arg>
                <!-- This run is long enough for the JIT's top tier, if that inlines little. -->
                <arg>-J-XX:TieredStopAtLevel=4</arg>
                <arg>-J-XX:FreqInlineSize=50</arg>
                <arg>-J-XX:InlineSmallCode=1000</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>tests</id>
            <phase>test-compile</phase>
            <goals><goal>testCompile</goal></goals>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/../../common/src/test/java</root>
                <root>${project.basedir}/../../sim/src/test/java</root>
                <root>${project.basedir}/../../raftstore/src/test/java</root>
                <root>${project.basedir}/../../tso/src/test/java</root>
                <root>${project.basedir}/../../region/src/test/java</root>
                <root>${project.basedir}/../../txn/src/test/java</root>
                <root>${project.basedir}/../../sql/parser/src/test/java</root>
                <root>${project.basedir}/../../sql/types/src/test/java</root>
                <root>${project.basedir}/../../sql/functions/src/test/java</root>
                <root>${project.basedir}/../../sql/api/src/test/java</root>
                <root>${project.basedir}/../../sql/coordination/src/test/java</root>
                <root>${project.basedir}/../../sql/catalog/src/test/java</root>
                <root>${project.basedir}/../../sql/executor/src/test/java</root>
                <root>${project.basedir}/../../sql/ddl/src/test/java</root>
                <root>${project.basedir}/../../sql/engine/src/test/java</root>
                <root>${project.basedir}/../../pgwire/src/test/java</root>
                <root>${project.basedir}/../../node/src/test/java</root>
                <root>${project.basedir}/../../tools/src/test/java</root>
                <root>${project.basedir}/../../labs/src/test/java</root>
                <root>${project.basedir}/../../server/src/test/java</root>
                <root>${project.basedir}/../../embedded/src/test/java</root>
                <root>${project.basedir}/../../tests/sqllogic/src/test/java</root>
                <root>${project.basedir}/../../tests/sim/src/test/java</root>
                <root>${project.basedir}/../../tests/cluster/src/test/java</root>
                <root>${project.basedir}/../../tests/clients/src/test/java</root>
                <root>${project.basedir}/../../tests/tidy/src/test/java</root>
                <root>${project.basedir}/../../tests/shaded/src/test/java</root>
              </compileSourceRoots>
              <compilerArgs combine.children="append"><arg>${error-prone.plugin} ${error-prone.unused} -Xep:NullAway:OFF</arg></compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
