# shellcheck shell=bash
# etcd was restarted more often than its unit allows in an hour.
#: platforms = ["systemd"]
#: codes = ["member.down"]
#: reason = "start limit"
#: place = "/etc/systemd/system/etcd.service.d/starts.conf"
#: hurts_clients = true

inject() {
  add_drop_in starts.conf '[Unit]' StartLimitIntervalSec=1h StartLimitBurst=2
  for _ in 1 2 3; do systemctl restart etcd || break; done
}

has_struck() {
  systemctl is-failed etcd
}

undo() {
  remove_drop_in starts.conf
  restart_etcd
}
