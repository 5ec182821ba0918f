# shellcheck shell=bash
# The unit was masked while etcd ran, which shows only at the next boot.
#: platforms = ["systemd"]
#: reboots = true
#: codes = ["member.down"]
#: reason = "masked"
#: place = "etcd.service"
#: hurts_clients = true
#: combines = true

inject() {
  systemctl -q mask etcd
}

has_struck() {
  ! etcd_pid
}

undo() {
  systemctl -q unmask etcd
  start_etcd
}
