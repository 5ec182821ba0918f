# shellcheck shell=bash
# A flag is misspelt in the manifest.
#: platforms = ["kubeadm"]
#: codes = ["config.invalid"]
#: hurts_clients = true
#: combines = true
#: edits = [{ cues = ["-snapshots-count"], from = "--snapshots-count=", to = "--snapshot-count=" }]

inject() {
  stop_etcd
  edit_manifest s/--snapshot-count=/--snapshots-count=/
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'not defined: -snapshots-count'
}

undo() {
  stop_etcd
  edit_manifest s/--snapshots-count=/--snapshot-count=/
  start_etcd
}
