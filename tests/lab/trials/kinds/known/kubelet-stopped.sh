# shellcheck shell=bash
# etcd and the kubelet were stopped for maintenance, and the kubelet is still disabled.
#: platforms = ["kubeadm"]
#: codes = ["member.down"]
#: reason = "disabled"
#: undo_hides_reason = true
#: place = "kubelet.service"
#: hurts_clients = true
#: combines = true

inject() {
  stop_etcd
  systemctl -q disable kubelet
}

has_struck() {
  ! serves
}

undo() {
  systemctl -q enable --now kubelet
}
