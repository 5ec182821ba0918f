# shellcheck shell=bash
# A firewall drops the peer port, so the restarted member finds no quorum and systemd ends its
# start. The timeout is 20 s in place of 90, so that the trial is short.
#: platforms = ["systemd"]
#: members = [3, 5]
#: codes = ["net.partition"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["open port 2380"], run = "mend" }]

inject() {
  add_drop_in timeout.conf '[Service]' TimeoutStartSec=20
  stop_etcd
  iptables -A INPUT -p tcp --dport 2380 -j DROP
  iptables -A OUTPUT -p tcp --dport 2380 -j DROP
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'start operation timed out'
}

mend() {
  iptables -D INPUT -p tcp --dport 2380 -j DROP || true
  iptables -D OUTPUT -p tcp --dport 2380 -j DROP || true
}

undo() {
  mend
  remove_drop_in timeout.conf
  restart_etcd
}
