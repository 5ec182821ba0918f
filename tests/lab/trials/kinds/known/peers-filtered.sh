# shellcheck shell=bash
# A new firewall drops all traffic between this member and its peers. Clients still reach it.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: codes = ["net.partition"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["firewall", "open port 2380"], run = "undo" }]

inject() {
  filter_input baseline 'tcp dport 2380 drop' 'tcp sport 2380 drop'
}

has_struck() {
  has_lasted 8 && ! serves
}

undo() {
  end_job baseline
}
