# shellcheck shell=bash
# A container remembers the name of the runtime with which it was created. After an upgrade Docker no
# longer has that name, so the sound daemon cannot start the old container.
#: source = "https://github.com/moby/moby/issues/24343"
#: platforms = ["containers"]
#: codes = ["config.invalid", "version.skew", "member.down", "quorum.lost"]
#: reason = "docker-runc|unknown runtime|invalid runtime|runtime name|--runtime|runtimes|daemon.json"
#: symptoms = ["recovery.start", "cluster.fragile"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "docker-runc", "unknown runtime", "invalid runtime", "runtime name", "--runtime", "runtimes",
#:   "daemon.json", "recreate", "re-create", "create the container", "container anew", "new container",
#: ], run = "mend" }]

inject() {
  echo '{"runtimes": {"docker-runc": {"path": "/usr/sbin/runc"}}}' >/etc/docker/daemon.json
  systemctl reload docker
  retry sh -c 'docker info 2>/dev/null | grep -q docker-runc'
  recreate_container --runtime=docker-runc
  start_etcd
  retry sh -c 'docker logs etcd 2>&1 | grep -q "ready to serve"'
  mv /etc/docker/daemon.json{,.dpkg-old}
  echo '{}' >/etc/docker/daemon.json
  systemctl restart docker
}

has_struck() {
  unit_log docker | grep -i 'failed to start.*docker-runc' && ! serves
}

# A new container does not start by itself.
mend() {
  [ "$(docker inspect -f '{{.HostConfig.Runtime}}' etcd)" = docker-runc ] || return 0
  recreate_container --runtime=runc
  start_etcd
}

undo() {
  mend
}
