# shellcheck shell=bash
# shellcheck disable=SC2154,SC2034 # the scripts that source this file set `checkout` and use `maven_options`
# Provides the JDK for builds from a checkout. The launcher and the test scripts source this file with `checkout` set.
source "$checkout/server/src/dist/libexec/jvm.sh"

# jdk.sha256 has the checksums that Adoptium publishes for this release.
jdk_release=25.0.3+9

# Maven's own libraries use JNI and sun.misc.Unsafe, which Java 25 warns about.
maven_options="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${MAVEN_OPTS:-}"

downloads_are_forbidden() {
  case ${QUORATE_DOWNLOADS:-on} in
    on) return 1 ;;
    off) return 0 ;;
    *) fail "QUORATE_DOWNLOADS is '$QUORATE_DOWNLOADS'; set it to on or off." ;;
  esac
}

# Sets JAVA_HOME to a JDK 25 or later, which it downloads if the machine has none.
provide_jdk() {
  local found
  if ! found="$(find_java javac)"; then
    fetch_jdk >&2 </dev/null
    found="$(find_java javac)" || fail "the JDK in $(download_cache) is damaged. Delete it and try again."
  fi
  export JAVA_HOME="$found"
}

# Provides the JDK, and checks the version of Maven. An old one would fail later, and ask for the version that a plugin needs.
prepare_build() {
  local needed="building needs Maven 3.10 or later (mvn) on the PATH" version='Apache Maven ([0-9]+)\.([0-9]+)'
  command -v mvn >/dev/null || fail "$needed."
  provide_jdk
  [[ $(mvn -B -v 2>&1) =~ $version ]] || fail "$needed, and 'mvn -v' gives no version."
  ((BASH_REMATCH[1] > 3 || (BASH_REMATCH[1] == 3 && BASH_REMATCH[2] >= 10))) || fail "$needed, not ${BASH_REMATCH[0]}."
}

jdk_archive_name() {
  local processor system
  processor="$(uname -m | sed 's/x86_64/x64/; s/arm64/aarch64/')"
  system="$(uname -s | sed 's/Linux/linux/; s/Darwin/mac/')"
  if [ -e /etc/alpine-release ]; then system=alpine-linux; fi
  echo "OpenJDK25U-jdk_${processor}_${system}_hotspot_${jdk_release/+/_}.tar.gz"
}

sha256_of() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi <"$1" | cut -d ' ' -f 1
}

# download URL FILE: replaces this shell by the download. A transfer that stalls for a minute fails.
download() {
  if command -v curl >/dev/null; then
    exec curl --fail --location --progress-bar --connect-timeout 60 --speed-limit 1 --speed-time 60 --output "$2" --url "$1"
  fi
  exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" "$checkout/.mvn/Download.java" "$1" "$2"
}

# The JDK appears in the cache by one rename, so concurrent starts never see a part of it. Resets the traps of the shell.
fetch_jdk() {
  local remedy archive expected actual mirror cache home
  remedy="install a JDK 25 (Temurin, for example) and set JAVA_HOME"
  if downloads_are_forbidden; then fail "no JDK 25 was found, and QUORATE_DOWNLOADS is off. Unset it, or $remedy."; fi
  archive="$(jdk_archive_name)"
  expected="$(sed -n "s/  $archive\$//p" "$checkout/.mvn/jdk.sha256")"
  [ -n "$expected" ] || fail "no JDK 25 was found, and none is pinned for $(uname -sm). Please $remedy."
  mirror="${QUORATE_JDK_MIRROR:-https://github.com/adoptium/temurin25-binaries/releases/download/jdk-${jdk_release/+/%2B}}"
  remedy="Try again, set QUORATE_JDK_MIRROR to the URL of a directory with $archive, or $remedy."

  cache="$(download_cache)"
  for work in "$cache"/partial-jdk.*; do # left by a process that could not clean up
    kill -0 "${work##*.}" 2>/dev/null || rm -rf "$work"
  done
  work="$cache/partial-jdk.$$"
  transfer=
  trap '[ -z "$transfer" ] || { kill "$transfer" && wait "$transfer"; } 2>/dev/null || true; rm -rf "$work"' EXIT
  trap 'fail "the download of the JDK was interrupted. $remedy"' INT TERM HUP
  mkdir -p "$work" || fail "cannot write to $cache. Set XDG_CACHE_HOME to a writable directory."

  echo "No JDK 25 was found. Downloading Temurin $jdk_release into $cache"
  download "${mirror%/}/$archive" "$work/$archive" &
  transfer=$!
  wait "$transfer" || fail "the download of the JDK failed. $remedy"
  transfer=
  actual="$(sha256_of "$work/$archive")"
  [ "$actual" = "$expected" ] || fail "the downloaded JDK has the SHA-256 $actual, not $expected. $remedy"
  tar -xzof "$work/$archive" -C "$work" || fail "the JDK could not be unpacked. Make 500 MB of room in $cache."
  home="$work/jdk-$jdk_release"
  if [ -d "$home/Contents/Home" ]; then home="$home/Contents/Home"; fi
  "$home/bin/javac" -version || fail "Temurin does not run on this machine. Install another JDK 25 and set JAVA_HOME."
  mv "$work/jdk-$jdk_release" "$cache/" 2>/dev/null || [ -d "$cache/jdk-$jdk_release" ] || fail "cannot write to $cache."
  rm -rf "$work"
  trap - EXIT INT TERM HUP
}
