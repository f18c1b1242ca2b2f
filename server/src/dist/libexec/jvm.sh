# shellcheck shell=bash
# Selects the JVM and its flags. The tarball, the image and the checkout launcher all source this file.
source "${BASH_SOURCE[0]%/*}/memory.sh"

# is_java_25 DIR TOOL: whether DIR is a Java home of version 25 or later that has bin/TOOL.
is_java_25() {
  [ -n "$1" ] && [ -x "$1/bin/$2" ] && [ -r "$1/release" ] &&
    [ "$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")" -ge 25 ] 2>/dev/null
}

# Prints the directory into which a checkout downloads the JDK and the programs of its tests. Root's is outside its home,
# because tests that root starts run some programs as other users.
download_cache() {
  if [[ ${XDG_CACHE_HOME:-} == /* ]]; then
    echo "$XDG_CACHE_HOME/quorate-build"
  elif ((EUID == 0)); then
    echo /var/cache/quorate-build
  else
    echo "${HOME:-}/.cache/quorate-build"
  fi
}

# find_java TOOL: prints the first such Java home. TOOL is java for a runtime, javac for a JDK.
find_java() {
  local candidate on_path
  on_path="$(readlink -f "$(command -v java)" 2>/dev/null || true)"
  for candidate in "${JAVA_HOME:-}" "${on_path%/bin/java}" \
    /usr/lib/jvm/* /usr/java/* /opt/java/* /opt/jdk* "${HOME:-}"/.sdkman/candidates/java/* \
    "${HOME:-}"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home "$(download_cache)"/jdk-*{,/Contents/Home}; do
    if is_java_25 "$candidate" "$1"; then
      echo "$candidate"
      return
    fi
  done
  # A version manager puts a shim on the PATH. Resolving it costs a JVM start, so it comes last.
  candidate="$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p' || true)"
  is_java_25 "$candidate" "$1" && echo "$candidate"
}

fail() {
  echo "quorate: $*" >&2
  exit 1
}

# configure_jvm [SHARE [on-demand]]: sets the array `jvm` to the java executable and its flags. SHARE is a node's memory
# in MiB. With on-demand the heap starts small, and QUORATE_HEAP is only its limit.
configure_jvm() {
  local runtime extra heap arenas share="${1:-}" on_demand="${2:-}" initial_percent=100
  if [ -n "$on_demand" ]; then initial_percent=0.5; fi
  local options="${QUORATE_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  runtime="$(find_java java)" || fail "no Java 25 or later found in JAVA_HOME, on the PATH or in the usual" \
    "directories. Install one (Temurin 25, for example) and set JAVA_HOME."
  if grep -Eq '^JAVA_VERSION="25(\.0\.[012](\.[0-9]+)?)?"' "$runtime/release"; then
    echo "quorate: warning: Java before 25.0.3 can leave virtual threads parked for ever (JDK-8369227);" \
      "update $runtime." >&2
  fi
  jvm=("$runtime/bin/java" -Xss8m -XX:+ExitOnOutOfMemoryError
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    --add-exports=java.base/jdk.internal.module=ALL-UNNAMED # the Vector API is loaded on demand
    --add-opens=java.base/java.lang=ALL-UNNAMED) # the server and the simulator schedule virtual threads themselves

  # A session's loop is compiled early: a virtual thread with an interpreted frame is slow to park and resume. Netty's
  # sampling for leaks would wrap buffers and record stack traces. Compact object headers stay off: with them, the
  # compiler of 25.0.3 can corrupt byte arrays (JDK-8380060).
  jvm+=(-XX:Tier3BackEdgeThreshold=5000 -Dio.netty.leakDetection.level=disabled)

  # Huge pages save page faults and TLB misses, in the heap and in RocksDB's memory (with glibc 2.35 or later). The
  # user's tunables come last and win.
  if [ -e /sys/kernel/mm/transparent_hugepage/enabled ]; then
    jvm+=(-XX:+UseTransparentHugePages -Xlog:pagesize=off)
    export GLIBC_TUNABLES="glibc.malloc.hugetlb=1${GLIBC_TUNABLES:+:$GLIBC_TUNABLES}"
  fi

  # The node sizes its storage memory by what the heap leaves of this.
  if [ -n "$share" ]; then jvm+=(-Dquorate.memory.mib="$share"); fi

  # Page faults lengthen GC pauses, so a heap of fixed size is pre-touched.
  if [ -z "${QUORATE_HEAP:-}" ] && [ -n "$share" ] && ! [[ $options =~ -Xm[sx]|HeapSize=|@|VMOptionsFile= ]]; then
    heap="$(default_heap_mib "$share")"
    jvm+=(-Xmx"$heap"m)
    if ((heap > 2048)); then jvm+=(-Xms2g); fi # the rest is taken when the collector needs it
  elif [ -z "${QUORATE_HEAP:-}" ]; then
    jvm+=(-Xmx2g)
  elif [[ $QUORATE_HEAP =~ ^[0-9]+[kKmMgGtT]?$ ]]; then
    if [ -z "$on_demand" ]; then jvm+=(-XX:+AlwaysPreTouch -Xms"$QUORATE_HEAP"); fi
    jvm+=(-Xmx"$QUORATE_HEAP")
  elif [[ $QUORATE_HEAP =~ ^[1-9][0-9]?%$ ]]; then
    jvm+=(-XX:MaxRAMPercentage="${QUORATE_HEAP%\%}")
  else
    fail "QUORATE_HEAP is '$QUORATE_HEAP'; set it to a size (4g) or a percentage of memory (1% to 99%)."
  fi

  # Limits on inlining cut the JIT's work by a third.
  jvm+=(-XX:InlineSmallCode=1000 -XX:FreqInlineSize=150)

  # Shenandoah's flags need this, and users' options may rely on it with any collector.
  jvm+=(-XX:+UnlockExperimentalVMOptions)

  # Options that name a collector were written for it as the default, also where they turn it off for another.
  local collector
  case $options in
    *Shenandoah*) collector=shenandoah ;;
    *UseG1GC*) collector=g1 ;;
    *UseParallelGC*) collector=parallel ;;
    *) collector=g1 ;;
  esac
  # Without -Xms a node's heap has its full size from the start, and a page becomes resident when first used. The percentage
  # follows a smaller -Xmx.
  case ${QUORATE_GC:-$collector} in
    # Reads need no barrier, so its code is smaller and compiled sooner than Shenandoah's. What survives two collections
    # is mostly cache, and is not copied again.
    g1) jvm+=(-XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:MaxTenuringThreshold=2 -XX:InitialRAMPercentage="$initial_percent") ;;
    # It starts cycles early, so that a large statement does not outrun it, and polls less often than by default. It asks
    # for huge pages only for the initial heap. Oracle's JDK does not include it.
    shenandoah)
      jvm+=(-XX:+UseShenandoahGC -XX:ShenandoahGCMode=generational
        -XX:ShenandoahMinFreeThreshold=45 -XX:ShenandoahControlIntervalMin=10 -XX:ShenandoahControlIntervalMax=20
        -XX:InitialRAMPercentage="$initial_percent" -XX:-ShenandoahUncommit)
      ;;
    parallel) jvm+=(-XX:+UseParallelGC) ;;
    *) fail "QUORATE_GC is '$QUORATE_GC'; set it to g1, shenandoah (shortest pauses) or parallel (longest)." ;;
  esac

  # RocksDB's cache is filled and evicted by many threads. glibc would give each an arena that keeps what was freed there.
  arenas=$((${share:-0} / 4096))
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-$((arenas < 2 ? 2 : arenas > 32 ? 32 : arenas))}"
  # glibc would also keep the memory of the JIT's and the compactions' largest peak. Other C libraries ignore this.
  jvm+=(-XX:TrimNativeHeapInterval=60000 -Xlog:trimnative=off)

  # Last, so that they override the defaults. Split at white space, without expanding the * of -Xlog:gc*.
  read -r -d '' -a extra <<<"${QUORATE_JAVA_OPTS:-}" || true
  jvm+=(${extra[@]+"${extra[@]}"})
}
