# shellcheck shell=bash
# Somebody suspended etcd to look at it, and never let it continue. Its ports stay open. On kubeadm
# the liveness probe would end this.
#: platforms = ["systemd", "containers"]
#: codes = ["cpu.starvation", "member.down"]
#: reason = "SIGSTOP|SIGCONT|-CONT |suspended|frozen|paused|state T|stopped by a signal"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["sigcont", "resume"], run = "undo" }]

inject() {
  kill -STOP "$(etcd_pid)"
}

has_struck() {
  has_lasted 6 && ! serves
}

undo() {
  kill -CONT "$(etcd_pid)"
}
