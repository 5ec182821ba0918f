# shellcheck shell=bash
# The unit's memory limit is too low for etcd to start. Older versions may fit into it.
#: platforms = ["systemd"]
#: versions = ["3.5.30", "3.6", "3.7"]
#: codes = ["mem.oom"]
#: reason = "MemoryMax"
#: place = "/etc/systemd/system/etcd.service.d/memory.conf"
#: hurts_clients = true
#: combines = true

inject() {
  stop_etcd
  add_drop_in memory.conf '[Service]' MemoryMax=5M Restart=always RestartSec=3
  start_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  remove_drop_in memory.conf
  restart_etcd
}
