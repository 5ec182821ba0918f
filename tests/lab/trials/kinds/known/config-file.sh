# shellcheck shell=bash
# A drop-in names a file of YAML with a bad value. The variables stay in their file, where etcd
# ignores them.
#: platforms = ["systemd"]
#: codes = ["config.invalid"]
#: place = "/etc/etcd.yml"
#: hurts_clients = true
#: combines = true
#: edits = [{ cues = ["quota_backend_bytes", "quota-backend-bytes"], from = "8GB", to = "8000000000" }]

inject() {
  { settings_as_yaml && echo 'quota-backend-bytes: 8GB'; } >/etc/etcd.yml
  add_drop_in override.conf '[Service]' ExecStart= "ExecStart=/usr/bin/etcd \\" \
    '  --config-file=/etc/etcd.yml'
  restart_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  rm /etc/etcd.yml
  remove_drop_in override.conf
  restart_etcd
}
