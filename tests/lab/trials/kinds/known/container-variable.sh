# shellcheck shell=bash
# The container is created anew with a quota that has a unit, which etcd does not take.
#: platforms = ["containers"]
#: codes = ["config.invalid"]
#: place = "ETCD_QUOTA_BACKEND_BYTES"
#: hurts_clients = true
#: combines = true
#: edits = [{ cues = ["quota_backend_bytes", "quota-backend-bytes"], from = "8GB", to = "8000000000" }]

inject() {
  recreate_container --env=ETCD_QUOTA_BACKEND_BYTES=8GB
  start_etcd
}

has_struck() {
  etcd_log | grep -F '8GB'
}

undo() {
  recreate_container --unset=ETCD_QUOTA_BACKEND_BYTES
  start_etcd
}
