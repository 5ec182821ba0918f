# shellcheck shell=bash
# A snapshot agent suspends etcd for 4 s in every 12, to get consistent copies of its files.
#: platforms = ["systemd", "containers", "kubeadm"]
#: recurs = true
#: codes = ["cpu.starvation"]
#: symptoms = ["leader.flapping", "member.down"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["snap-agent", "sigstop", "what pauses", "what suspends"], run = "undo" }]

run_agent() {
  trap 'kill -CONT "$process"' EXIT
  while true; do
    process=$(etcd_pid) && kill -STOP "$process" && sleep 4 && kill -CONT "$process"
    sleep 8
  done
}

inject() {
  keep_running snap-agent "$(declare -f run_agent); run_agent"
}

has_struck() {
  has_lasted 24 && grep '^State:.T' "/proc/$(etcd_pid)/status"
}

undo() {
  end_job snap-agent
}

is_cured() {
  ! systemctl -q is-active snap-agent
}
