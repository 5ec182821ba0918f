# shellcheck shell=bash
# The data disk was unmounted for a check, and etcd was started on the empty mount point.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: needs = ["data-disks"]
#: victims = "follower"
#: codes = ["data.lost", "member.mismatch", "member.down"]
#: reason = "not mounted|unmounted"
#: hurts_clients = true
#: data = "displaced"
#: deeds = [
#:   { cues = ["stop etcd"], run = "stop_etcd" },
#:   { cues = ["mount it", "mount the", "mount /var/lib/etcd"], run = "mend" },
#:   { cues = ["start etcd"], run = "start_etcd" },
#: ]

inject() {
  stop_etcd
  retry umount /var/lib/etcd
  start_etcd
}

has_struck() {
  is_refused_as_empty
}

mend() {
  mountpoint -q /var/lib/etcd || mount /var/lib/etcd
}

undo() {
  stop_etcd
  mend
  start_etcd
}

is_cured() {
  mountpoint -q /var/lib/etcd
}
