# shellcheck shell=bash
# The quota is given with a unit, which etcd does not take.
#: platforms = ["systemd"]
#: codes = ["config.invalid"]
#: place = "/etc/default/etcd"
#: hurts_clients = true
#: combines = true
#: edits = [{ cues = ["quota_backend_bytes", "quota-backend-bytes"], from = "8GB", to = "8000000000" }]

inject() {
  echo ETCD_QUOTA_BACKEND_BYTES=8GB >>"$ENVIRONMENT_FILE"
  restart_etcd
}

has_struck() {
  unit_has_failed
}

undo() {
  sed -i '/=8GB$/d' "$ENVIRONMENT_FILE"
  restart_etcd
}
