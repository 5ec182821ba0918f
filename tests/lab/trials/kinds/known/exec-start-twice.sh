# shellcheck shell=bash
# A drop-in sets the command without clearing the unit's own, which systemd.service(5) forbids.
#: source = "https://github.com/coreos/bugs/issues/1124"
#: platforms = ["systemd"]
#: codes = ["config.invalid", "member.down"]
#: reason = "ExecStart"
#: place = "tuning.conf"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["execstart", "tuning.conf"], run = "mend" }]
#: edits = [{ cues = [""], from = "[Service]\nExecStart=/", to = "[Service]\nExecStart=\nExecStart=/" }]

inject() {
  stop_etcd
  add_drop_in tuning.conf '[Service]' 'ExecStart=/usr/bin/etcd --snapshot-count=20000'
  start_etcd
}

has_struck() {
  systemctl show -p LoadState etcd | grep bad-setting
}

mend() {
  sed -i '1a ExecStart=' "$DROP_INS/tuning.conf"
  systemctl daemon-reload
}

undo() {
  remove_drop_in tuning.conf
  restart_etcd
}
