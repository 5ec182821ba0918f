# shellcheck shell=bash
# The storage has lost the first pages of one member's database.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: codes = ["db.corrupt", "recovery.replace"]
#: hurts_clients = true
#: data = "lost"
#: combines = true

inject() {
  zero_database
}

has_struck() {
  etcd_log | grep 'invalid database'
}

undo() {
  join_anew
}
