# shellcheck shell=bash
# Most members share a storage array, which has lost the first pages of their databases.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: victims = "majority"
#: codes = ["db.corrupt", "recovery.rebuild", "quorum.lost"]
#: reason = "damaged|corrupt|invalid database"
#: hurts_clients = true
#: slows = true
#: data = "lost"

inject() {
  zero_database
}

has_struck() {
  etcd_log | grep 'invalid database'
}
