# shellcheck shell=bash
# A security agent does not know etcd, and kills it every 10 s. Its supervisor starts it again.
#: platforms = ["systemd", "containers", "kubeadm"]
#: recurs = true
#: codes = ["member.down", "quorum.lost"]
#: reason = "killed|SIGKILL|9/KILL|signal 9|code 137|(137)"
#: symptoms = ["leader.flapping"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = [
#:   "host-guard", "what kill", "who kill", "sigkill", "sent the signal",
#: ], run = "mend" }]

run_agent() {
  while true; do
    process=$(etcd_pid) && kill -KILL "$process" && echo "policy 12 applied"
    sleep 10
  done
}

inject() {
  keep_running host-guard "$(declare -f run_agent); run_agent"
}

has_struck() {
  has_lasted 20 && (($(unit_log host-guard | grep -c applied) >= 2))
}

mend() {
  end_job host-guard
}

undo() {
  mend
  etcd_pid || restart_etcd
}

is_cured() {
  ! systemctl -q is-active host-guard
}
