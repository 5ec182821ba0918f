# shellcheck shell=bash
# A flag is misspelt in a drop-in. The operator learns the right spelling only from the report.
#: platforms = ["systemd"]
#: codes = ["config.invalid"]
#: place = "/etc/systemd/system/etcd.service.d/override.conf"
#: hurts_clients = true
#: combines = true

inject() {
  add_drop_in override.conf '[Service]' ExecStart= "ExecStart=/usr/bin/etcd \\" \
    '  --quota-backend-byte=8000000000'
  restart_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  remove_drop_in override.conf
  restart_etcd
}
