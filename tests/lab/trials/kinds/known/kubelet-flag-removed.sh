# shellcheck shell=bash
# After an upgrade of the node, the kubelet refuses one of its old flags and starts no pod.
#: source = "https://github.com/kubernetes/website/issues/34755"
#: platforms = ["kubeadm"]
#: codes = ["config.invalid", "member.down"]
#: reason = "network-plugin"
#: place = "kubeadm-flags.env|kubelet.service|kubelet"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["network-plugin", "kubeadm-flags.env"], run = "mend" }]
#: edits = [{ cues = [""], from = "--network-plugin=cni ", to = "" }]

inject() {
  stop_etcd
  crictl ps -q | xargs -r crictl --timeout 30s stop --timeout 2
  sed -i 's/ARGS=./&--network-plugin=cni /' /var/lib/kubelet/kubeadm-flags.env
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'unknown flag'
}

mend() {
  sed -i 's/--network-plugin=cni //' /var/lib/kubelet/kubeadm-flags.env
}

undo() {
  mend
  restart_etcd
}
