# shellcheck shell=bash
# The container has no restart policy, and the host reboots.
#: platforms = ["containers"]
#: reboots = true
#: codes = ["member.down"]
#: reason = "restart policy"
#: undo_hides_reason = true
#: hurts_clients = true
#: combines = true

inject() {
  docker update --restart no etcd
}

has_struck() {
  ! etcd_pid
}

undo() {
  docker update --restart unless-stopped etcd
  start_etcd
}
