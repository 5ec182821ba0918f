# shellcheck shell=bash
# The data belongs to root after maintenance, and the unit runs as etcd.
#: platforms = ["systemd"]
#: codes = ["config.permission"]
#: place = "/var/lib/etcd/default"
#: hurts_clients = true
#: combines = true

inject() {
  stop_etcd
  chown -R root: "$DATA_DIR"
  start_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  chown -R etcd: "$DATA_DIR"
  restart_etcd
}
