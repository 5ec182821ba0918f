# shellcheck shell=bash disable=SC2034 # the scripts that source this file use its variables
# What the verbs know about a site: its settings, its cgroups and its processes.
set -euo pipefail

here=$(cd "${BASH_SOURCE[0]%/*}" && pwd)
PATH=$PATH:/usr/sbin:/sbin

# Every site has the same network, in a network namespace of its own.
network=10.77.0

# Capabilities that would let a host change the clock or the kernel of the machine, or read its log.
# sys_boot stays: in a PID namespace it only ends that namespace, and tells a reboot from a halt.
withheld=-sys_time,-sys_module,-sys_rawio,-syslog,-audit_control,-audit_read
withheld+=,-mac_admin,-mac_override,-wake_alarm,-block_suspend

# `up` writes these to DIR/settings. `cgroups` maps each hierarchy to the site's cgroup in it.
declare platform members etcd program data_disks tls by_name volatile_journal owner blank system
declare -a names layers
declare -A cgroups

fail() {
  echo "hosts: $*" >&2
  exit 1
}

# Sets `dir`, and reads the settings of the site there.
open_site() {
  [ -f "$1/settings" ] || fail "$1 holds no site"
  dir=$1
  [[ $dir == /* ]] || dir=$PWD/$dir
  # shellcheck source=/dev/null
  . "$dir/settings"
}

require_host() {
  [[ " ${names[*]} " == *" $1 "* ]] || fail "the site has no host $1, only ${names[*]}"
}

address_of() {
  awk -v name="$1" '$1 == name { print $2 }' "$dir/hosts"
}

# Sets `init` to the process of the cgroup $1 that is the first of its PID namespace.
# A cgroup is asked, because a stored number may belong to another process by now.
find_init() {
  local key value processes=()
  mapfile -t processes 2>/dev/null <"$1/cgroup.procs" || true
  for init in "${processes[@]}"; do
    while read -r key value; do
      if [[ $key == NSpid: && $value == *$'\t'1 ]]; then return 0; fi
    done 2>/dev/null <"/proc/$init/status" || true
  done
  return 1
}

find_site_init() {
  find_init "${cgroups[unified]}/site"
}

find_host_init() {
  find_init "${cgroups[unified]}/$1/init.scope"
}

# Moves this shell to the cgroup $1 below the site's in every hierarchy, and makes what is missing.
join_cgroup() {
  local cgroup folder
  for cgroup in "${cgroups[@]}"; do
    for folder in "$cgroup" "$cgroup/$1"; do
      [ ! -d "$folder" ] || continue
      mkdir "$folder"
      # A new cpuset has no processor, and takes no process until it has one.
      if [ -f "$folder/cpuset.cpus" ]; then
        cat "$folder/../cpuset.cpus" >"$folder/cpuset.cpus"
        cat "$folder/../cpuset.mems" >"$folder/cpuset.mems"
      fi
    done
    echo 0 >"$cgroup/$1/cgroup.procs"
  done
}

# Removes the cgroup $1 below the site's, or with an empty $1 the site's. Fails while it is in use.
remove_cgroup() {
  local cgroup
  for cgroup in "${cgroups[@]}"; do
    find "$cgroup/$1" -depth -type d -delete 2>/dev/null || [ ! -d "$cgroup/$1" ] || return 1
  done
}

# wait_until SECONDS COMMAND...
wait_until() {
  local end=$((SECONDS + $1))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.2
  done
}

# Runs COMMAND... with each host's name as its last argument, side by side.
for_each_host() {
  local name job jobs=() status=0
  for name in "${names[@]}"; do
    "$@" "$name" &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || status=1; done
  return "$status"
}

on() {
  "$here/on" "$dir" "$@"
}

# Succeeds once the host $1 has started all that can start. An etcd without a quorum keeps its own
# job running for 90 s, and a real host takes logins meanwhile.
has_booted() {
  local jobs
  jobs=$(on "$1" 'systemctl -q is-active systemd-journald && systemctl list-jobs --no-legend' \
    2>/dev/null </dev/null) || return 1
  awk '$2 ~ /^(ssh|docker|kubelet)\.service$/ || ($4 == "running" && $2 !~ /^etcd/) { exit 1 }' \
    <<<"$jobs"
}
