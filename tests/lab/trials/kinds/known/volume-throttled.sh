# shellcheck shell=bash
# The data volume has used up its burst credits, and takes only ten writes a second.
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["data-disks", "load"]
#: codes = ["disk.slow-fsync", "disk.slow-commit"]
#: symptoms = ["leader.flapping", "member.lagging"]
#: hurts_clients = true
#: slows = true
#: combines = true
#: deeds = [{ cues = ["faster disk", "faster storage", "ssd", "iops"], run = "undo" }]

# A limit of cgroup v1 is not inherited, and each new container has a new group.
limit_writes() {
  echo "$(mountpoint -d /var/lib/etcd) $1" |
    find /sys/fs/cgroup/blkio/ -name blkio.throttle.write_iops_device -exec tee {} + >/dev/null 2>&1
}

inject() {
  keep_running volume-agent "$(declare -f limit_writes)
    while true; do limit_writes 10; sleep 3; done"
}

has_struck() {
  has_lasted 15 && etcd_log | grep -E 'took too long|slow fdatasync|sync duration'
}

undo() {
  end_job volume-agent
  retry limit_writes 0
}

is_cured() {
  ! systemctl -q is-active volume-agent
}
