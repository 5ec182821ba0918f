# shellcheck shell=bash
# An agent opens connections to its host's member and never closes them. They use up a narrow range
# of local ports, so no other client on that host can connect. Remote clients notice nothing.
#: source = "https://github.com/etcd-io/etcd/issues/2028"
#: platforms = ["systemd", "containers"]
#: needs = ["no-tls"]
#: codes = ["load.too-many-requests", "fd.exhausted", "net.partition", "member.down"]
#: reason = "assign requested address|address not available|ephemeral|local port|source port|port range|port_range|leak|many connections|service-registrar"
#: hurts_clients = true
#: deeds = [{ cues = [
#:   "ephemeral", "local port", "source port", "port range", "port_range", "leak", "many connections",
#:   "most connections", "service-registrar",
#: ], run = "undo" }]

register() {
  local host connection
  ulimit -n "$(ulimit -Hn)"
  while true; do
    for host in "$ADDRESS" 127.0.0.1; do
      while exec {connection}<>"/dev/tcp/$host/2379"; do : "$connection"; done
    done
    sleep 1
  done
}

inject() {
  at_each_boot network-baseline 'sysctl -w "net.ipv4.ip_local_port_range=60000 60399"' \
    'sysctl -w "net.ipv4.ip_local_port_range=32768 60999"'
  keep_running service-registrar "$(declare -f register); register"
}

has_struck() {
  has_lasted 8 && unit_log service-registrar | grep 'Cannot assign' && ! serves
}

undo() {
  end_job service-registrar
  end_job network-baseline
}

is_cured() {
  serves
}
