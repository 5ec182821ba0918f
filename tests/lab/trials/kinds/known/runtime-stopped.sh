# shellcheck shell=bash
# containerd is stopped. Containers outlive their runtime, so the fault shows only when etcd ends.
#: platforms = ["kubeadm"]
#: codes = ["member.down"]
#: reason = "stopped"
#: place = "containerd.service"
#: hurts_clients = true
#: combines = true

inject() {
  local pid
  pid=$(etcd_pid)
  systemctl stop containerd
  kill -KILL "$pid"
}

has_struck() {
  ! serves
}

undo() {
  systemctl start containerd
  restart_etcd
}
