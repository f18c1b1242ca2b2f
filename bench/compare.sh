#!/usr/bin/env bash
# Compares two builds of Quorate by counted work, CPU time and elapsed time. A second copy of the baseline is the
# control. Prints Markdown, with progress on stderr. It takes about eleven minutes, after the builds.
#
#   bench/compare.sh BASELINE [CANDIDATE]
#
# Each is a commit, which is built once into target/bench-compare, or a directory with an installation or a built
# checkout. The candidate is this checkout by default.
#
#   KINDS="hot_row short"   workloads or their groups, by default `short` (the files in bench/compare/short),
#                           `statements` (an application's reads and writes), `work` and `wide` (the files in bench/application/work).
#                           The group `spread` (the files in bench/compare/spread) has leaders on several nodes
#   RUN_SECONDS             for loading, warming up and measuring; by default 30, and 90 a workload, at most 570
#   DELAY_MS=0              adds this to each round trip between nodes; elapsed time then decides instead of CPU time
#   SEED=1                  of the statements and of the order of the sides
#   QUORATE_HEAP=1g         of each of the nine nodes
#   QUORATE_JAVA_OPTS       by default -XX:TieredStopAtLevel=1, since the optimizing compiler would outlast the run
#
# The exit status is 0 for a usable comparison, whichever build is faster, and 3 if the control differs in a group. It is
# 1 if a build or a statement fails or the sides answer differently, and 2 for a wrong argument.
#
# Needs Linux, 14 GB of memory, psql, python3, a JDK 25, and git and Maven to build.
set -euo pipefail
caller=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/.."
checkout=$PWD
. .mvn/jdk.sh

refuse() { echo "compare.sh: $*" >&2; exit 2; }

locate() { # directory or commit; prints the path of its installation, which for a commit may not exist yet
  local folder=$1 commit
  if [[ $folder != /* ]]; then folder=$caller/$folder; fi
  for folder in "$folder" "$folder/server/target/quorate"; do
    if [[ -x $folder/bin/quorate && -d $folder/lib ]]; then echo "$folder"; return; fi
  done
  if commit=$(git rev-parse --quiet --verify --end-of-options "$1^{commit}" 2>/dev/null); then
    echo "$checkout/target/bench-compare/$commit"
  elif [ "$(git rev-parse --is-shallow-repository 2>/dev/null)" = true ]; then
    refuse "$1 is no installation, and no commit of this shallow clone; \`git fetch --unshallow\` gets the history"
  else
    refuse "$1 is neither a commit of this repository nor a directory with bin/quorate or a built checkout"
  fi
}

build_commit() { # installation, which is named after its commit
  local commit=${1##*/} sources=$work/sources
  command -v mvn >/dev/null || refuse "building $commit needs Maven (mvn) on the PATH"
  echo "Building $commit (log: $1.log)" >&2
  mkdir -p "$sources" "${1%/*}"
  git archive "$commit" | tar -x -C "$sources"
  (cd "$sources" && JAVA_HOME=$jdk MAVEN_OPTS=$maven_options \
    mvn -B -DskipTests -Dassembly.skipAssembly -pl server -am package) >"$1.log" 2>&1 </dev/null ||
    fail "the build of $commit failed; see $1.log."
  cp -R "$sources/server/src/dist/." "$sources/server/target/quorate"
  mv "$sources/server/target/quorate" "$1.$$" # a move between file systems may be interrupted
  mv -T "$1.$$" "$1"
  rm -rf "$sources"
}

select_side() { # number; sets the variables of servers.sh
  q_folder=$work/side$1 q_port=$((first_port + 12 * $1))
  quorate=$q_folder/installation/bin/quorate metrics_port=$((q_port + 6))
  if ((delay > 0)); then peer_port=$((q_port + 9)); fi
}

start_side() { # number installation; adds `PORT:METRICS_PORT:PID,PID,PID` to `sides`
  local n pids=() routes=()
  select_side "$1"
  mkdir "$q_folder"
  cp -RH "$2" "$q_folder/installation" # a build during the run must not replace its jars
  for n in 1 2 3; do
    node_options=(--zone "zone$n")
    start_node "$n"
    pids+=("${started[-1]}")
    routes+=("$((q_port + 8 + n)):$((q_port + 2 + n))")
  done
  if ((delay > 0)); then
    python3 -B bench/round-trips/proxy.py "$delay" "${routes[@]}" &
    disown
    started+=($!)
  fi
  sides+=("$q_port:$metrics_port:${pids[0]},${pids[1]},${pids[2]}")
}

delay=${DELAY_MS:-0}
[[ ($# = 1 || $# = 2) && $1 != -* ]] || refuse "the arguments are BASELINE [CANDIDATE]; the head of this file explains them"
[[ $delay =~ ^(0|[1-9][0-9]?)$ ]] || refuse "DELAY_MS is a whole number below 100"
baseline=$(locate "$1")
candidate=$checkout/server/target/quorate
if (($# == 2)); then candidate=$(locate "$2"); fi
command -v psql >/dev/null || refuse "psql is needed"
provide_jdk
jdk=$JAVA_HOME

unset QUORATE # this checkout's launcher builds the candidate
. bench/servers.sh
. bench/application/client.sh
compile_client bench/application/*.java bench/compare/*.java
client Comparison validate
if (($# == 1)); then "$quorate" --version >/dev/null; fi
for installation in "$baseline" "$candidate"; do
  if [ ! -d "$installation" ]; then build_commit "$installation"; fi
done

# No side has an AOT cache. Compiler threads must not end, because their CPU time is subtracted.
export QUORATE_AOT=off QUORATE_HEAP=${QUORATE_HEAP:-1g}
export QUORATE_JAVA_OPTS="${QUORATE_JAVA_OPTS--XX:TieredStopAtLevel=1} -XX:-UseDynamicNumberOfCompilerThreads"
first_port=$(free_ports 36)
sides=()
start_side 0 "$baseline"
start_side 1 "$baseline"
start_side 2 "$candidate"
for side in 0 1 2; do
  select_side "$side"
  await_quorate
done

echo "# ${2:-This checkout} against $1"
status=0
client Comparison "${sides[@]}" || status=$?
if ((status == 1)); then (cd "$work" && grep -E ' (WARN|ERROR) ' side*/q*.log | sort -t : -k 2 | tail -n 20 >&2) || true; fi
echo "Finished after $SECONDS s" >&2
exit "$status"
