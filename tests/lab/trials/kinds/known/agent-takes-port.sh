# shellcheck shell=bash
# A new agent listens on etcd's peer port, which it got while etcd was restarted.
#: platforms = ["systemd", "containers", "kubeadm"]
#: codes = ["config.port-in-use"]
#: place = "2380"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "inventory", "perl", "other process", "that process", "other program", "free the port",
#: ], run = "mend" }]

inject() {
  stop_etcd
  keep_running inventory "exec perl -MIO::Socket::INET -e '
    \$0 = q(inventory);
    \$port = IO::Socket::INET->new(LocalPort => 2380, Listen => 16, ReuseAddr => 1) or die;
    \$port->accept while 1'"
  retry holds_port
  start_etcd
}

holds_port() {
  ss -Hltnp 'sport = 2380' | grep -q inventory
}

has_struck() {
  etcd_log | grep 'address already in use'
}

mend() {
  end_job inventory
}

undo() {
  mend
  restart_etcd
}

# An agent that is still enabled races with etcd at each boot.
is_cured() {
  ! systemctl -q is-enabled inventory
}
