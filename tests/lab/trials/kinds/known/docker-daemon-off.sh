# shellcheck shell=bash
# Docker's daemon was stopped and disabled.
#: platforms = ["containers"]
#: codes = ["member.down"]
#: reason = "docker.service"
#: hurts_clients = true
#: combines = true

inject() {
  systemctl -q disable --now docker.socket docker
}

has_struck() {
  ! serves
}

undo() {
  systemctl -q enable --now docker.socket docker
  start_etcd
}
