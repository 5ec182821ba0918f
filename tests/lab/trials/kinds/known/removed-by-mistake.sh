# shellcheck shell=bash
# An administrator gave `member remove` the ID of a sound member.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: codes = ["member.removed"]
#: symptoms = ["cluster.fragile"]
#: hurts_clients = true

inject() {
  retry leave_cluster
}

has_struck() {
  etcd_log | grep -iE 'permanently removed|removed member' && ! serves
}

undo() {
  join_anew
}
