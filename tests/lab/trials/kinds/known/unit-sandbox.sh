# shellcheck shell=bash
# A hardened unit may no longer write to the data directory.
#: platforms = ["systemd"]
#: codes = ["config.permission"]
#: reason = "ProtectSystem"
#: place = "/etc/systemd/system/etcd.service.d/hardening.conf"
#: hurts_clients = true
#: combines = true

inject() {
  add_drop_in hardening.conf '[Service]' ProtectSystem=strict ReadWritePaths=/var/log
  restart_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  remove_drop_in hardening.conf
  restart_etcd
}
