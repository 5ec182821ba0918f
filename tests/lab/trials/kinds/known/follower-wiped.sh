# shellcheck shell=bash
# Somebody deleted a member's data to make it fetch a fresh copy. The victim is a follower, because
# a new leader would not know what it had, and might let it catch up.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: victims = "follower"
#: codes = ["data.lost", "member.mismatch"]
#: symptoms = ["recovery.replace"]
#: hurts_clients = true
#: data = "lost"

inject() {
  stop_etcd
  rm -r "$DATA_DIR/member"
  start_etcd
}

has_struck() {
  is_refused_as_empty
}

undo() {
  join_anew
}
