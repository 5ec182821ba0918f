# shellcheck shell=bash
# The manifest takes its image from a mirror on the node, which does not run.
#: source = "Kubernetes' Images, on ImagePullBackOff"
#: platforms = ["kubeadm"]
#: codes = ["config.invalid", "member.down"]
#: reason = "pull|127.0.0.1:5000"
#: place = "/etc/kubernetes/manifests/etcd.yaml"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["image"], run = "mend" }]
#: edits = [{ cues = ["image"], from = "image: 127.0.0.1:5000/", to = "image: " }]

inject() {
  stop_etcd
  edit_manifest 's|image: |&127.0.0.1:5000/|'
  start_etcd
}

has_struck() {
  etcd_log | grep -E 'ErrImagePull|ImagePullBackOff'
}

mend() {
  edit_manifest 's|127.0.0.1:5000/||'
}

undo() {
  stop_etcd
  mend
  start_etcd
}
