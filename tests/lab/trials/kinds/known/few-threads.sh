# shellcheck shell=bash
# A limit that was meant for processes also counts etcd's threads.
#: source = "Docker's reference of docker container update, on --pids-limit"
#: platforms = ["containers"]
#: codes = ["config.thread-limit"]
#: reason = "pids"
#: place = "container|docker"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["pids"], run = "mend" }]

inject() {
  stop_etcd
  docker update --pids-limit 4 etcd
  start_etcd
}

has_struck() {
  # The limit can also stop runc, and Docker does not repeat such a start.
  start_etcd
  etcd_log | grep -E 'failed to create new OS thread|pthread_create' && ! serves
}

mend() {
  docker update --pids-limit 4096 etcd
}

undo() {
  stop_etcd
  mend
  start_etcd
}

is_cured() {
  docker inspect -f '{{.HostConfig.PidsLimit}}' etcd | grep -vx 4
}
