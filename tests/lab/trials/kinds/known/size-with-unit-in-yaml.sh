# shellcheck shell=bash
# The settings have moved to a file of YAML, in which the quota is no number.
#: source = "etcd's Configuration options, on --config-file"
#: platforms = ["systemd"]
#: codes = ["config.invalid"]
#: reason = "quota-backend-bytes"
#: place = "/etc/etcd/etcd.conf.yml"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["etcd.conf.yml"], run = "mend" }]
#: edits = [{ cues = [""], from = "bytes: 8GB", to = "bytes: 8589934592" }]

inject() {
  mkdir -p /etc/etcd
  { settings_as_yaml && echo 'quota-backend-bytes: 8GB'; } >/etc/etcd/etcd.conf.yml
  echo DAEMON_ARGS=--config-file=/etc/etcd/etcd.conf.yml >>"$ENVIRONMENT_FILE"
  restart_etcd
}

has_struck() {
  etcd_log | grep -F 'cannot unmarshal'
}

mend() {
  sed -i s/8GB/8589934592/ /etc/etcd/etcd.conf.yml
}

undo() {
  rm /etc/etcd/etcd.conf.yml
  sed -i /^DAEMON_ARGS=/d "$ENVIRONMENT_FILE"
  restart_etcd
}
