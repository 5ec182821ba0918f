# shellcheck shell=bash
# The storage has lost the first pages of every database. Only the last backup is left.
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["backup"]
#: victims = "all"
#: codes = ["db.corrupt", "recovery.rebuild"]
#: hurts_clients = true
#: data = "lost"

inject() {
  zero_database
}

has_struck() {
  etcd_log | grep 'invalid database'
}
