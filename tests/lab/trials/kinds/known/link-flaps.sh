# shellcheck shell=bash
# The host's link goes down for 7 s in every 18.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: recurs = true
#: codes = ["net.partition"]
#: symptoms = ["leader.flapping", "member.down", "net.latency"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["nic-agent", "eth0", "resets the interface"], run = "undo" }]

run_agent() {
  gateway=$(ip route show default | cut -d ' ' -f 3)
  trap raise_link EXIT
  while true; do
    ip link set eth0 down
    sleep 7
    raise_link
    sleep 11
  done
}

raise_link() {
  ip link set eth0 up
  ip route replace default via "$gateway"
}

inject() {
  keep_running nic-agent "$(declare -f run_agent raise_link); run_agent"
}

has_struck() {
  has_lasted 23 && etcd_log | grep 'lost leader'
}

undo() {
  end_job nic-agent
}

is_cured() {
  ! systemctl -q is-active nic-agent
}
