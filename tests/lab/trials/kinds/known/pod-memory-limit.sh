# shellcheck shell=bash
# The pod's memory limit is too low for etcd to start.
#: platforms = ["kubeadm"]
#: codes = ["mem.oom"]
#: reason = "12Mi"
#: place = "/etc/kubernetes/manifests/etcd.yaml"
#: hurts_clients = true
#: combines = true

inject() {
  stop_etcd
  edit_manifest 's/memory: 100Mi/memory: 8Mi\n      limits:\n        memory: 12Mi/'
  start_etcd
}

has_struck() {
  crictl ps -a --name '^etcd$' -q | head -n 1 | xargs -r crictl inspect | grep OOMKilled
}

undo() {
  stop_etcd
  edit_manifest '/ limits:/,+1d; s/memory: 8Mi/memory: 100Mi/'
  start_etcd
}
