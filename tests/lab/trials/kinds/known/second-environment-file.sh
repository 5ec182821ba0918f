# shellcheck shell=bash
# The usual file has a good quota, which a second file overrides with a bad one.
#: platforms = ["systemd"]
#: codes = ["config.invalid"]
#: place = "/etc/etcd-tuning.env"
#: hurts_clients = true
#: combines = true
#: edits = [{ cues = ["quota_backend_bytes", "quota-backend-bytes"], from = "8GB", to = "8000000000" }]

inject() {
  set_flag quota-backend-bytes 4000000000
  echo ETCD_QUOTA_BACKEND_BYTES=8GB >/etc/etcd-tuning.env
  add_drop_in tuning.conf '[Service]' EnvironmentFile=/etc/etcd-tuning.env
  restart_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  unset_flag quota-backend-bytes
  rm /etc/etcd-tuning.env
  remove_drop_in tuning.conf
  restart_etcd
}
