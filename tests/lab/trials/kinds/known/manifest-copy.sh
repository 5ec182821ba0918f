# shellcheck shell=bash
# The manifest is right, and a copy beside it still has a misspelt flag.
#: platforms = ["kubeadm"]
#: codes = ["config.invalid"]
#: reason = "snapshot-cuont"
#: place = "/etc/kubernetes/manifests/etcd.yaml.bak"
#: hurts_clients = true
#: combines = true

inject() {
  stop_etcd
  sed s/--snapshot-count=/--snapshot-cuont=/ "$MANIFEST" >"$MANIFEST.bak"
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'not defined: -snapshot-cuont'
}

undo() {
  stop_etcd
  rm "$MANIFEST.bak"
  start_etcd
}
