<?xml version="1.0" encoding="UTF-8"?>
<!-- Copies RocksDB's jar with the native libraries of one platform, for the tarball. RocksDB publishes such jars
     itself, but none for Linux on arm64. -->
<project default="select">
  <property name="libraries.linux-x86_64" value="*-linux64*"/>
  <property name="libraries.linux-aarch64" value="*-linux-aarch64*"/>
  <property name="libraries.macos-x86_64" value="*-osx-x86_64*"/>
  <property name="libraries.macos-aarch64" value="*-osx-arm64*"/>
  <property name="libraries.all" value="*"/>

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
      <delete dir="${project.build.directory}/rocksdb"/>
      <zip destfile="${project.build.directory}/rocksdb/rocksdbjni-${rocksdb.version}-@{platform}.jar"
           modificationtime="2026-01-01T00:00:00">
        <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="META-INF/** org/** ${libraries.@{platform}}"/>
      </zip>
    </sequential>
  </macrodef>

  <target name="select"><repack platform="${platform}"/></target>
</project>
