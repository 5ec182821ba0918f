# shellcheck shell=bash
# A unit written for etcd 3.3 passes a variable as a flag too, which 3.4 and later refuse.
#: source = "https://github.com/etcd-io/etcd/issues/11111"
#: platforms = ["systemd"]
#: versions = ["3.4", "3.5", "3.6", "3.7"]
#: codes = ["config.invalid"]
#: reason = "listen-client-urls|ETCD_LISTEN_CLIENT_URLS"
#: place = "command.conf"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["command.conf"], run = "mend" }]
#: edits = [{ cues = [""], from = " --listen-client-urls=${ETCD_LISTEN_CLIENT_URLS}", to = "" }]

inject() {
  add_drop_in command.conf '[Service]' ExecStart= \
    "ExecStart=/usr/bin/etcd --listen-client-urls=\${ETCD_LISTEN_CLIENT_URLS}"
  restart_etcd
}

has_struck() {
  etcd_log | grep -F 'is shadowed'
}

mend() {
  sed -i 's/ --listen.*//' "$DROP_INS/command.conf"
  systemctl daemon-reload
}

undo() {
  remove_drop_in command.conf
  restart_etcd
}
