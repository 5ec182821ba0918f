# shellcheck shell=bash
# containerd is masked. Containers outlive their runtime, so the fault shows only when etcd ends.
#: platforms = ["kubeadm"]
#: codes = ["member.down"]
#: reason = "masked"
#: place = "containerd.service"
#: hurts_clients = true
#: combines = true

inject() {
  local pid
  pid=$(etcd_pid)
  systemctl -q mask --now containerd
  # etcd may have ended already, because its log has lost its reader.
  kill -KILL "$pid" || [ ! -d "/proc/$pid" ]
}

has_struck() {
  ! serves
}

undo() {
  systemctl -q unmask containerd
  systemctl start containerd
  restart_etcd
}
