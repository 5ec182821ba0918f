# shellcheck shell=bash
# A bad cable loses a quarter of the packets that come from the peers.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: codes = ["net.latency", "net.partition"]
#: symptoms = ["leader.flapping", "member.lagging"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["packet loss", "lost packets", "cable", "network card"], run = "undo" }]

inject() {
  filter_input uplink "ip saddr { ${PEER_ADDRESSES// /, } } numgen random mod 4 0 counter drop"
}

has_struck() {
  has_lasted 15 && nft list table inet uplink | grep -E 'packets [0-9]{2}'
}

undo() {
  end_job uplink
}

is_cured() {
  ! nft list table inet uplink
}
