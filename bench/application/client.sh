# shellcheck shell=bash disable=SC2154
# Compiles and runs the Java clients. Sourced after servers.sh, with `jdk` set and `refuse` defined.

compile_client() { # sources
  local version
  version=$(sed -n 's|.*<pgjdbc.version>\(.*\)</pgjdbc.version>|\1|p' pom.xml)
  pgjdbc=${PGJDBC:-$HOME/.m2/repository/org/postgresql/postgresql/$version/postgresql-$version.jar}
  if [[ ! -r $pgjdbc && ! ${PGJDBC:-} ]]; then "$quorate" --version >/dev/null; fi # the first build fetches it
  [ -r "$pgjdbc" ] || refuse "there is no $pgjdbc; set PGJDBC to pgjdbc's jar"

  classes=target/bench-application/$(cat "$@" | cksum | cut -d ' ' -f 1)
  if [ ! -d "$classes" ]; then
    "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -cp "$pgjdbc" -d "$work/classes" "$@"
    mkdir -p "${classes%/*}"
    mv "$work/classes" "$classes"
  fi
}

client() { # class arguments; without C2, which would compete with the servers for CPU
  "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn64m -Duser.timezone=UTC -Dstdout.encoding=UTF-8 \
    --enable-native-access=ALL-UNNAMED -cp "$classes:$pgjdbc" "$@"
}
