# shellcheck shell=bash
# etcd logs into a named pipe, whose shipper stops reading while its collector is away. Once the pipe
# is full, whatever logs a line waits for ever. The level is debug, so that the trial is short.
#: source = "https://github.com/etcd-io/etcd/issues/22326"
#: platforms = ["systemd"]
#: versions = ["3.5", "3.6", "3.7"]
#: needs = ["no-auth"]
#: codes = ["config.invalid", "member.down", "quorum.lost", "version.known-bug"]
#: reason = "etcd.pipe|named pipe|a pipe|the pipe|pipe_write|fifo|log-shipper|logging.conf|standardoutput|standard output|standard error|stdout|stderr|log output|write its log|writing its log"
#: undo_hides_reason = true
#: symptoms = ["member.lagging", "leader.flapping", "cluster.fragile"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = [
#:   "etcd.pipe", "named pipe", "a pipe", "the pipe", "fifo", "shipper", "logging.conf",
#:   "standardoutput", "standard output", "standard error", "stdout", "stderr", "log output",
#:   "write its log", "writing its log",
#: ], run = "mend" }]
#: edits = [{ cues = [
#:   "pipe", "fifo", "standardoutput", "logging.conf",
#: ], from = "file:/var/spool/etcd.pipe", to = "journal" }]

ship_lines() {
  local target
  exec 3<>/var/spool/etcd.pipe
  while true; do
    target=$(</etc/log-shipper.conf)
    cat <&3 2>/dev/null >>"$target" || echo "cannot deliver to ${target#/dev/}, next try in 5 s"
    sleep 5
  done
}

inject() {
  mkfifo -m 600 /var/spool/etcd.pipe
  echo /dev/tcp/127.0.0.1/5140 >/etc/log-shipper.conf
  keep_running log-shipper "$(declare -f ship_lines); ship_lines"
  add_drop_in logging.conf '[Service]' StandardOutput=file:/var/spool/etcd.pipe \
    Environment=ETCD_LOG_LEVEL=debug TimeoutStopSec=15
  restart_etcd
  for _ in {1..5}; do ! serves || break; done
  for _ in {1..300}; do ctl --command-timeout 3s get /orders &>/dev/null || break; done
}

has_struck() {
  grep pipe_w "/proc/$(etcd_pid)"/task/*/wchan && ! serves
}

mend() {
  [ -e /etc/log-shipper.conf ] || return 0
  echo /var/log/etcd.log >/etc/log-shipper.conf
  remove_drop_in logging.conf
}

undo() {
  mend
  restart_etcd
  end_job log-shipper
}

# A restart of both units empties the pipe only for a while.
is_cured() {
  serves || return 1
  [ ! -p "/proc/$(etcd_pid)/fd/2" ] || ! grep -q /dev/tcp /etc/log-shipper.conf
}
