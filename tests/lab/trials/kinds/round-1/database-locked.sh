# shellcheck shell=bash
# An export locked the database file while etcd was stopped, and hangs on a pipe that nobody reads.
# etcd starts, and waits for the lock without end.
#: source = "https://github.com/etcd-io/etcd/issues/18122"
#: platforms = ["systemd", "containers", "kubeadm"]
#: codes = ["config.data-dir-locked", "member.down", "quorum.lost"]
#: reason = "flock|file lock|the lock|a lock|is locked|has locked|locked by|lslocks|another process|another etcd process|offsite-export"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "flock", " lock", "lslocks", "/proc/locks", "fuser", "lsof", "other process", "process that holds",
#:   "offsite-export",
#: ], run = "mend" }]

inject() {
  local database=$DATA_DIR/member/snap/db pipe=/run/offsite-export.pipe
  stop_etcd
  [ -p "$pipe" ] || mkfifo "$pipe"
  systemd-run -q --collect --unit offsite-export flock "$database" dd "if=$database" "of=$pipe"
  while flock -n "$database" true; do sleep 0.5; done
  start_etcd
  # Without its API server, the kubelet needs half a minute to start the pod.
  retry etcd_pid || true
}

has_struck() {
  etcd_log | grep -E 'flocked by another|holds the file lock'
}

mend() {
  ! systemctl -q is-active offsite-export || systemctl stop offsite-export
}

undo() {
  mend
  start_etcd
}
