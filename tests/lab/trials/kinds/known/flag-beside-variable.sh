# shellcheck shell=bash
# A drop-in sets a flag whose variable has another value, which etcd 3.4 and later refuse.
#: platforms = ["systemd"]
#: versions = ["3.4", "3.5", "3.6", "3.7"]
#: codes = ["config.invalid"]
#: place = "/etc/systemd/system/etcd.service.d/override.conf"
#: hurts_clients = true
#: combines = true

inject() {
  set_flag snapshot-count 20000
  add_drop_in override.conf '[Service]' ExecStart= "ExecStart=/usr/bin/etcd \\" \
    '  --snapshot-count=10000'
  restart_etcd
}

has_struck() {
  etcd_log | grep -F 'is shadowed'
}

undo() {
  unset_flag snapshot-count
  remove_drop_in override.conf
  restart_etcd
}
