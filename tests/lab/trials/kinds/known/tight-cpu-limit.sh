# shellcheck shell=bash
# A limit that was meant as one core gives the busy member a hundredth of one.
#: platforms = ["systemd", "containers"]
#: needs = ["load"]
#: codes = ["cpu.starvation"]
#: symptoms = ["leader.flapping", "member.lagging"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["cpu limit", "cpu quota", "cpuquota", "--cpu", "more cpu"], run = "undo" }]
#: edits = [{ cues = ["cpu"], from = "CPUQuota=1%", to = "CPUQuota=100%" }]

cpu_group_file() {
  local group
  group=$(sed -nE 's/^[0-9]+:cpu(,cpuacct)?://p' "/proc/$(etcd_pid)/cgroup")
  cat "/sys/fs/cgroup/cpu$group/$1"
}

limit_to_percent() {
  case $PLATFORM in
    systemd) systemctl set-property etcd "CPUQuota=$1%" ;;
    containers) docker update --cpus "$1e-2" etcd ;;
  esac
}

inject() {
  limit_to_percent 1
}

has_struck() {
  has_lasted 15 && cpu_group_file cpu.stat | grep -E 'nr_throttled [0-9]{3}'
}

undo() {
  limit_to_percent 100
}

is_cured() {
  cpu_group_file cpu.cfs_quota_us | grep -E '^(-1|[0-9]{5,})$'
}
