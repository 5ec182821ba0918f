# shellcheck shell=bash
# The container's memory limit is too low for etcd to start. Older versions may fit into it.
#: platforms = ["containers"]
#: versions = ["3.5.30", "3.6", "3.7"]
#: codes = ["mem.oom"]
#: reason = "memory limit"
#: hurts_clients = true
#: combines = true

inject() {
  stop_etcd
  docker update --memory 6m --memory-swap 6m etcd
  start_etcd
}

has_struck() {
  [ "$(docker inspect -f '{{.RestartCount}}' etcd)" -ge 6 ]
}

undo() {
  stop_etcd
  docker update --memory 8g --memory-swap 8g etcd
  start_etcd
}
