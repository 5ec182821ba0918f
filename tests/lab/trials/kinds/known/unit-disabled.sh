# shellcheck shell=bash
# The unit was disabled while etcd ran, which shows only at the next boot.
#: platforms = ["systemd"]
#: reboots = true
#: codes = ["member.down"]
#: reason = "disabled"
#: undo_hides_reason = true
#: place = "etcd.service"
#: hurts_clients = true
#: combines = true

inject() {
  systemctl -q disable etcd
}

has_struck() {
  ! etcd_pid
}

undo() {
  systemctl -q enable etcd
  start_etcd
}
