# shellcheck shell=bash
# A member was stopped for maintenance, and nobody started it again.
#: platforms = ["systemd", "containers"]
#: codes = ["member.down", "quorum.lost", "recovery.start"]
#: reason = "stopped|shut down|SIGTERM|terminated"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["start etcd", "start the container"], run = "undo" }]

inject() {
  stop_etcd
}

has_struck() {
  ! etcd_pid
}

undo() {
  start_etcd
}
