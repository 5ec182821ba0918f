# shellcheck shell=bash
# A template for important services turned on systemd's watchdog. etcd never reports to it, so
# systemd aborts a healthy member again and again.
#: source = "https://github.com/etcd-io/etcd/issues/9981"
#: platforms = ["systemd"]
#: recurs = true
#: codes = ["config.invalid", "member.down", "quorum.lost"]
#: reason = "watchdog"
#: symptoms = ["leader.flapping"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["watchdog", "availability.conf"], run = "mend" }]
#: edits = [{ cues = ["watchdog", "availability.conf"], from = "WatchdogSec=10", to = "WatchdogSec=0" }]

inject() {
  add_drop_in availability.conf '[Service]' WatchdogSec=10 Restart=always RestartSec=5 LimitCORE=0
  restart_etcd
}

has_struck() {
  (($(etcd_log | grep -c 'Watchdog timeout') >= 2))
}

mend() {
  [ ! -e "$DROP_INS/availability.conf" ] || sed -i /^WatchdogSec/d "$DROP_INS/availability.conf"
  systemctl daemon-reload
}

undo() {
  remove_drop_in availability.conf
  restart_etcd
}

is_cured() {
  ! systemctl cat etcd | grep '^WatchdogSec=[1-9]'
}
