# shellcheck shell=bash
# All hosts were given an MTU of 9000, but their switch passes only 1500 bytes. Small packets
# arrive, and a value of a few kilobytes blocks the connections between the members.
#: source = "https://discuss.aerospike.com/t/xdr-client-or-cluster-intermittent-network-timeouts-caused-by-mtu-and-icmp-issue/4194"
#: platforms = ["systemd"]
#: members = [3, 5]
#: victims = "all"
#: is_cluster_wide = true
#: codes = ["net.partition", "net.latency", "config.invalid"]
#: reason = "mtu|jumbo|large packet|packet size|packet loss|loses packets|lost packets|drops packets|dropped packets|retransmi"
#: symptoms = ["quorum.lost", "leader.flapping", "member.lagging", "member.down"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["mtu", "jumbo", "large packet", "packet size"], run = "mend" }]

publish() {
  ctl put "/inventory/$NAME" "$(printf '%03000d' 0)" >/dev/null
}

inject() {
  stop_etcd
  at_each_boot nic-tuning 'ip link set eth0 mtu 9000' 'ip link set eth0 mtu 1500'
  # A virtual link lets offloaded segments of any size through, which a switch does not.
  ip link set eth0 gso_max_segs 1
  start_etcd
  keep_running inventory "$(declare -f publish); while sleep 5; do publish; done"
}

has_struck() {
  has_lasted 20 && unit_log inventory | grep 'Error: '
}

mend() {
  end_job nic-tuning
}

undo() {
  end_job inventory
  ip link set eth0 gso_max_segs 65535
  mend
  restart_etcd
}

is_cured() {
  ip link show eth0 | grep 'mtu 1500'
}
