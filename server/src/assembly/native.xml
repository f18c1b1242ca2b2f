<?xml version="1.0" encoding="UTF-8"?>
<!-- Copies the jars of RocksDB and zstd with the native libraries of one platform, for the tarball. RocksDB publishes
     such jars itself, but none for Linux on arm64. -->
<project default="select">
  <property name="libraries.linux-x86_64" value="*-linux64*"/>
  <property name="libraries.linux-aarch64" value="*-linux-aarch64*"/>
  <property name="libraries.macos-x86_64" value="*-osx-x86_64*"/>
  <property name="libraries.macos-aarch64" value="*-osx-arm64*"/>
  <property name="libraries.all" value="*"/>
  <property name="zstd.linux-x86_64" value="linux/amd64/*"/>
  <property name="zstd.linux-aarch64" value="linux/aarch64/*"/>
  <property name="zstd.macos-x86_64" value="darwin/x86_64/*"/>
  <property name="zstd.macos-aarch64" value="darwin/aarch64/*"/>
  <property name="zstd.all" value="**"/>

  <!-- A property keeps its first value, so -Dplatform overrides the platform of the build. -->
  <condition property="platform" value="linux-x86_64"><os name="linux" arch="amd64"/></condition>
  <condition property="platform" value="linux-aarch64"><os name="linux" arch="aarch64"/></condition>
  <condition property="platform" value="macos-x86_64"><os family="mac" arch="x86_64"/></condition>
  <condition property="platform" value="macos-aarch64"><os family="mac" arch="aarch64"/></condition>
  <property name="platform" value="all"/>

  <macrodef name="repack">
    <attribute name="platform"/>
    <sequential>
      <fail unless="libraries.@{platform}"
            message="-Dplatform is '@{platform}'; set it to linux-x86_64, linux-aarch64, macos-x86_64, macos-aarch64 or all."/>
      <delete dir="${project.build.directory}/native"/>
      <zip destfile="${project.build.directory}/native/rocksdbjni-${rocksdb.version}-@{platform}.jar"
           modificationtime="2026-01-01T00:00:00">
        <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="META-INF/** org/** ${libraries.@{platform}}"/>
      </zip>
      <zip destfile="${project.build.directory}/native/zstd-jni-${zstd.version}-@{platform}.jar"
           modificationtime="2026-01-01T00:00:00">
        <zipfileset src="${com.github.luben:zstd-jni:jar}" includes="META-INF/** com/** module-info.class ${zstd.@{platform}}"/>
      </zip>
    </sequential>
  </macrodef>

  <target name="select"><repack platform="${platform}"/></target>
</project>
