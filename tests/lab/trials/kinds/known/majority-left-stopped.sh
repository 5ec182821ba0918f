# shellcheck shell=bash
# A playbook stopped most members at once, and failed before it started them.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: victims = "majority"
#: codes = ["quorum.lost", "member.down", "recovery.start"]
#: reason = "stopped|shut down|SIGTERM|terminated"
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["start etcd", "start the container"], run = "undo" }]

inject() {
  stop_etcd
}

has_struck() {
  has_lasted 5 && ! etcd_pid
}

undo() {
  start_etcd
}
