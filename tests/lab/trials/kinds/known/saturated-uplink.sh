# shellcheck shell=bash
# An export fills the host's narrow uplink, so that every packet waits about 200 ms in its queue.
# This gives latency on kernels without netem.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: codes = ["net.latency"]
#: symptoms = ["config.heartbeat", "leader.flapping", "member.lagging"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = [
#:   "flow-export", "bandwidth", "saturat", "congest", "faster network",
#: ], run = "undo" }]

inject() {
  at_each_boot shaper 'tc qdisc replace dev eth0 root tbf rate 4mbit burst 4kb limit 2mb' \
    'tc qdisc delete dev eth0 root'
  # The sender blocks when its socket's buffer is full, so the queue never overflows.
  keep_running flow-export "exec perl -MSocket -e '
    socket(S, AF_INET, SOCK_DGRAM, 0);
    send(S, 0 x 1400, 0, pack_sockaddr_in(2055, inet_aton(q(${PEER_ADDRESSES%% *})))) while 1'"
}

is_queue_long() {
  tc -s qdisc show dev eth0 | grep -E 'backlog \S+ [0-9]{2,}p'
}

has_struck() {
  has_lasted 20 && is_queue_long
}

undo() {
  end_job flow-export
  end_job shaper
}

is_cured() {
  ! is_queue_long
}
