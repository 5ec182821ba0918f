# shellcheck shell=bash
# etcd once ran in a container with a published port, and the saved rules of NAT still send port 2379
# to that container's address. The member listens and votes, but clients reach it only on loopback.
#: source = "https://github.com/podman-container-tools/podman/issues/5097"
#: platforms = ["systemd", "containers"]
#: codes = ["net.partition", "config.invalid", "config.port-in-use", "member.down"]
#: reason = "dnat|nat rule|nat table|-t nat|forward|redirect|10.88.0.7|firewall|packet filter|iptables|nft|hostports"
#: symptoms = ["cluster.fragile"]
#: hurts_clients = true
#: deeds = [{ cues = [
#:   "dnat", "nat rule", "nat table", "port forward", "redirect", "10.88.0.7", "firewall",
#:   "packet filter", "iptables", "nft", "hostports", "open port 2379",
#: ], run = "mend" }]

report_stock() {
  ctl --command-timeout 4s put "/stock/$NAME" counted >/dev/null
}

inject() {
  local rule="ip daddr $ADDRESS tcp dport 2379 counter dnat to 10.88.0.7:2379"
  printf '%s\n' 'link add podman0 type bridge' 'address add 10.88.0.1/16 dev podman0' \
    'link set podman0 up' >/etc/podman-network.conf
  printf '%s\n' 'table ip hostports {' \
    'chain prerouting {' 'type nat hook prerouting priority -100;' "$rule" '}' \
    'chain output {' 'type nat hook output priority -100;' "$rule" '}' '}' >/etc/hostports.nft
  # Open connections would not pass through the rules.
  stop_etcd
  at_each_boot podman-network 'ip -batch /etc/podman-network.conf' 'ip link delete podman0'
  at_each_boot hostports 'nft -f /etc/hostports.nft' 'nft delete table ip hostports'
  start_etcd
  keep_running stock "$(declare -f report_stock); while true; do report_stock; sleep 2; done"
}

has_struck() {
  (($(unit_log stock | grep -c 'Error: ') >= 2)) && URL_HOST=127.0.0.1 serves && ! serves
}

mend() {
  end_job hostports
}

undo() {
  end_job stock
  mend
  end_job podman-network
}

is_cured() {
  serves
}
