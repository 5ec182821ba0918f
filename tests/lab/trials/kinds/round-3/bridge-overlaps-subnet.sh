# shellcheck shell=bash
# A bridge for build jobs got a range inside the hosts' own subnet. Its route is the more specific
# one, so the host sends its packets for the peers into that bridge. No firewall is involved.
#: source = "https://github.com/moby/moby/issues/46615"
#: platforms = ["systemd", "containers"]
#: members = [3, 5]
#: codes = ["net.partition"]
#: symptoms = ["member.down", "member.lagging", "leader.flapping", "cluster.fragile"]
#: hurts_clients = true
#: deeds = [{ cues = [
#:   "ip route", "routes", "routing", "the route", "its route", "a route", "bridge", "overlap",
#:   "subnet", "br-5c1e", "10.77.0.0/25", "10.77.0.126", "build-network",
#: ], run = "undo" }]

inject() {
  local bridge=br-5c1e9a07d3f2
  printf '%s\n' "link add $bridge type bridge" "address add 10.77.0.126/25 dev $bridge" \
    "link set $bridge up" >/etc/build-network.conf
  at_each_boot build-network 'ip -batch /etc/build-network.conf' "ip link delete $bridge"
}

has_struck() {
  has_lasted 12 && ! serves
}

undo() {
  end_job build-network
}
