# shellcheck shell=bash
# A line of the manifest is indented wrongly.
#: platforms = ["kubeadm"]
#: codes = ["config.invalid"]
#: reason = "yaml: line"
#: place = "/etc/kubernetes/manifests/etcd.yaml"
#: hurts_clients = true
#: combines = true
#: edits = [{ cues = ["indentation"], from = "\n   - --name=", to = "\n    - --name=" }]

inject() {
  stop_etcd
  edit_manifest 's/^    - --name=/   - --name=/'
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'Could not process manifest'
}

undo() {
  stop_etcd
  edit_manifest 's/^   - --name=/ &/'
  start_etcd
}
