# shellcheck shell=bash disable=SC2154
# Finds the JVM's ahead-of-time (AOT) cache. Sourced after jvm.sh, with `home` set to the installation.

# The JVM uses no cache whose checksum is wrong.
aot_flags=(-XX:+VerifySharedSpaces -Xlog:aot=off -Xlog:cds=off -XX:+UnlockDiagnosticVMOptions)

# A trained method first runs as C1 code without profiling (tier 2), which is much faster than with it (tier 3). These
# flags keep it there until it has been called 10,000 times and C2's queue is short; by default the JVM stops waiting for
# the queue after 2,000 calls, or 16,384 iterations of a loop. Methods that were only inlined in training are compiled
# after 200 calls, not 20,000.
aot_profile_flags=(-XX:Tier2ProfileDelayFactor=50 -XX:TieredOldPercentage=100000 -XX:Tier2BackedgeNotifyFreqLog=18
  -XX:Tier0ProfileDelayFactor=1)

# A cache needs the jars in the order of its training, and the order of lib/* depends on the file system.
export_class_path() {
  local LC_ALL=C IFS=: jars
  jars=("$home"/lib/*.jar)
  export CLASSPATH="${jars[*]}"
}

# Prints the file name of the cache for this runtime and these jars. The JVM compares only sizes and modification
# times, and the jars of all tarballs have the same time.
aot_file_name() {
  local sum
  sum="$({ echo "${CLASSPATH//"$home"/}" && cat "${jvm[0]%/bin/java}/release" "$home"/lib/quorate-*.jar; } | cksum)"
  echo "quorate-${sum//[!0-9]/-}.aot"
}

# Whether the directory is this user's alone, and no other user can replace it or one above it. A cache is code.
is_private() {
  local path ancestors=(/) unsafe
  [ -d "$1" ] && [ ! -L "$1" ] && [ -O "$1" ] && path="$(cd -P "$1" && pwd)" || return 1
  [ -n "$(find "$path" -prune -perm -700 ! -perm -020 ! -perm -002)" ] || return 1
  while path="${path%/*}" && [ -n "$path" ]; do ancestors+=("$path"); done
  unsafe="$(find "${ancestors[@]}" -prune \
    \( ! -user 0 ! -user "$EUID" -o \( -perm -020 -o -perm -002 \) ! -perm -1000 \))" && [ -z "$unsafe" ]
}

# aot_directory find NAME | create: prints the first private directory of this user that has the file, or is writable.
aot_directory() {
  local directory candidates=()
  if [[ ${XDG_CACHE_HOME:-} == /* ]]; then
    candidates+=("$XDG_CACHE_HOME/quorate")
  elif [ -O "${HOME:-}" ]; then # sudo can leave another user's HOME
    candidates+=("$HOME/.cache/quorate")
  fi
  for directory in ${candidates[@]+"${candidates[@]}"} "${TMPDIR:-/var/tmp}/quorate-$EUID"; do
    if [ "$1" = find ]; then
      [ -f "$directory/$2" ] || continue
    else
      { (umask 077 && mkdir -p "$directory") && [ -w "$directory" ]; } || continue
    fi
    if is_private "$directory"; then
      (cd -P "$directory" && pwd)
      return
    fi
  done 2>/dev/null
  return 1
}

# Prints the path of the cache, or nothing. The user's comes first: it is trained when the JVM rejects the other.
find_aot_cache() {
  local name directory
  name="$(aot_file_name)"
  if directory="$(aot_directory find "$name")"; then
    echo "$directory/$name"
  elif [ -r "$home/$name" ]; then
    echo "$home/$name"
  fi
}

# Sets `jvm` for training and checking caches: a small heap, and none of the agents, ports and logs meant for the server.
configure_training_jvm() {
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  QUORATE_HEAP='' QUORATE_GC=parallel QUORATE_JAVA_OPTS='-Xms64m -Xmx768m' configure_jvm
  export_class_path
}

# Whether the JVM accepts the cache at this path. Needs configure_training_jvm.
is_usable_aot_cache() {
  [ -n "$1" ] && "${jvm[@]}" "${aot_flags[@]}" -XX:AOTMode=on -XX:AOTCache="$1" -version >/dev/null 2>&1
}

# configure_aot COMMAND: adds the cache to `jvm`, and has one trained if none is usable.
configure_aot() {
  local cache directory options="${jvm[*]} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  local own_archive='-Xshare|-XX:(AOT|Shared(Archive|ClassList)File|DumpLoadedClassList|ArchiveClassesAtExit)'
  local mode=${QUORATE_AOT:-auto} replay=("${aot_profile_flags[@]}")
  if [ "$mode" = off ]; then return; fi
  [[ $mode =~ ^(auto|wait|(wait,)?(classes|profiles))$ ]] ||
    fail "QUORATE_AOT is '$mode'; set it to auto, wait, off, classes, profiles, wait,classes or wait,profiles."
  if [[ $mode = *classes ]]; then replay=(-XX:-AOTReplayTraining); fi
  # The JVM refuses to start with a cache and one of these options.
  if [[ $options =~ $own_archive ]] || ! type cat cksum find mkdir >/dev/null 2>&1; then return; fi

  cache="$(find_aot_cache)"
  if [[ $mode = wait* ]]; then
    if ! (configure_training_jvm 2>/dev/null && is_usable_aot_cache "$cache"); then
      directory="$(aot_directory create)" ||
        fail "no private directory for the AOT cache; set XDG_CACHE_HOME to one that only this user can write."
      echo "quorate: training the AOT cache in $directory" >&2
      "$home/libexec/train-aot" "$directory" >&2 </dev/null
      cache="$(find_aot_cache)"
    fi
  elif [[ $1 =~ ^(start|node)$ ]] && { [ -z "$cache" ] || [ $$ != 1 ]; }; then # as process 1, the JVM reaps no orphan
    (nice -n 19 "$home/libexec/train-aot-beside" $$ </dev/null >/dev/null 2>&1 &)
  fi
  if [ -n "$cache" ]; then
    jvm=("${jvm[0]}" -XX:AOTCache="$cache" "${aot_flags[@]}" "${replay[@]}" "${jvm[@]:1}") # the user's options come last and win
  fi
}
