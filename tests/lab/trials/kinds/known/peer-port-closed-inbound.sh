# shellcheck shell=bash
# A firewall lets the member call its peers, but drops their calls. It hears the leader, and its
# answers are lost until etcd gives up the dead streams and falls back to single requests.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: victims = "follower"
#: codes = ["net.partition"]
#: symptoms = ["member.lagging"]
#: deeds = [{ cues = ["firewall", "open port 2380"], run = "undo" }]

inject() {
  filter_input inbound 'tcp dport 2380 counter drop'
}

has_struck() {
  has_lasted 12 && nft list table inet inbound | grep 'packets [1-9]'
}

undo() {
  end_job inbound
}

is_cured() {
  ! nft list table inet inbound
}
