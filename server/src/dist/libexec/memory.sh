# shellcheck shell=bash
# Finds the memory that `quorate node` can count on. docs/limits.md describes the defaults.

# The budget of the standard sizes: a heap of 2 GiB, 512 MiB for storage, and 512 MiB for the JVM.
standard_memory_mib=3072

# cgroup_limits ROOT: prints the memory limit in bytes and the directory of each control group around this process.
cgroup_limits() {
  local controllers group top limit_files limit_file limit
  [ -r "$1/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) top="$1/sys/fs/cgroup" limit_files='memory.max memory.high' ;;
      *,memory,*) top="$1/sys/fs/cgroup/memory" limit_files=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    while :; do
      for limit_file in $limit_files; do
        if read -r limit <"$top$group/$limit_file" && [[ $limit =~ ^[0-9]+$ ]]; then
          echo "$limit $top$group"
        fi 2>/dev/null
      done
      [[ $group == */* ]] || break
      group="${group%/*}"
    done
  done <"$1/proc/self/cgroup"
}

# machine_memory_mib ROOT: prints the memory of the machine, or nothing without /proc.
machine_memory_mib() {
  local kib
  kib="$(sed -n 's/^MemTotal: *\([0-9]*\) kB/\1/p' "$1/proc/meminfo" 2>/dev/null)" && [ -n "$kib" ] || return 0
  echo $((kib >> 10))
}

# is_container ROOT: whether this process runs under Docker, Podman or Kubernetes.
is_container() {
  [ -e "$1/.dockerenv" ] || [ -e "$1/run/.containerenv" ] || [ -n "${KUBERNETES_SERVICE_HOST:-}" ]
}

# total_memory_mib ROOT: prints the memory of the machine or container, or nothing without /proc.
total_memory_mib() {
  local least limit
  least="$(machine_memory_mib "$1")"
  [ -n "$least" ] || return 0
  cgroup_limits "$1" | {
    while read -r limit _; do
      if ((limit >> 20 < least)); then least=$((limit >> 20)); fi
    done
    echo "$least"
  }
}

# free_memory_mib ROOT: prints what the machine and this process's control groups have left, or nothing without /proc.
free_memory_mib() {
  local least limit group used
  least="$(sed -n 's/^MemAvailable: *\([0-9]*\) kB/\1/p' "$1/proc/meminfo" 2>/dev/null)" && [ -n "$least" ] || return 0
  least=$((least >> 10))
  cgroup_limits "$1" | {
    while read -r limit group; do
      used="$(sed -n -E 's/^(anon|total_rss) //p' "$group/memory.stat" 2>/dev/null || true)"
      if (((limit - used) >> 20 < least)); then least=$(((limit - used) >> 20)); fi
    done
    echo "$least"
  }
}

# node_settings ARGUMENT...: prints the text in which a node's addresses and storage memory can be: flags, variables and files.
node_settings() {
  local argument previous='' file="${QUORATE_CONFIG:-}"
  for argument; do
    if [ "$previous" = --config ] || [[ $argument == --config=* ]]; then file="${argument#--config=}"; fi
    if [[ $argument == @* ]]; then print_settings_file "${argument#@}"; fi
    previous=$argument
  done
  echo " $* ${QUORATE_LISTEN:-} ${QUORATE_ADVERTISE:-} ${QUORATE_PEERS:-} ${QUORATE_JOIN:-}"
  echo "${QUORATE_STORAGE_MEMORY:+storage-memory}"
  print_settings_file "$file"
}

# print_settings_file FILE: prints it without comments. A pipe can be read only once, and that is left to the node.
print_settings_file() {
  if [ -f "$1" ] && [ -r "$1" ]; then sed 's/#.*//' "$1"; fi
}

# nodes_per_host TEXT: prints the most ports that one host has among the HOST:PORT words. Prints 0 for a loopback address,
# which means that a whole cluster of unknown size is on this machine.
nodes_per_host() {
  local text=$1 host address other ports most=1 seen=()
  local word='(//)?(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):([0-9]+)(.*)'
  while [[ $text =~ $word ]]; do
    host=${BASH_REMATCH[2]} address=${BASH_REMATCH[2]}:${BASH_REMATCH[3]} text=${BASH_REMATCH[4]}
    [ -z "${BASH_REMATCH[1]}" ] || continue # part of a URL
    case $host in 127.* | localhost | '[::1]') most=0 && break ;; esac
    ports=1
    for other in ${seen[@]+"${seen[@]}"}; do
      [ "$other" != "$address" ] || continue 2
      if [ "${other%:*}" = "$host" ]; then ports=$((ports + 1)); fi
    done
    seen+=("$address")
    most=$((ports > most ? ports : most))
  done
  echo "$most"
}

# node_memory_mib ROOT ARGUMENT...: prints the node's share of the memory, or nothing if it takes the standard sizes.
node_memory_mib() {
  local total settings nodes
  total="$(total_memory_mib "$1")"
  [ -n "$total" ] || return 0
  settings="$(node_settings "${@:2}")"
  nodes="$(nodes_per_host "$settings")"
  if ((total <= standard_memory_mib)); then
    echo "$total"
  elif [[ $settings == *storage-memory* ]]; then
    return 0 # it may fill all that the standard heap leaves
  elif is_container "$1" && [ "$total" = "$(machine_memory_mib "$1")" ]; then
    return 0 # without a limit, any number of other containers may share the machine
  elif ((nodes > 0 && total > nodes * standard_memory_mib)); then
    echo $((total / nodes))
  fi
}

# default_heap_mib SHARE: prints the heap for a share. Compressed object pointers, which the AOT cache needs, reach 32 GiB.
default_heap_mib() {
  if (($1 < standard_memory_mib)); then
    echo $(($1 < 2048 ? $1 / 2 : $1 - 1024))
  else
    echo $(($1 / 4 < 2048 ? 2048 : $1 / 4 > 30720 ? 30720 : $1 / 4))
  fi
}
