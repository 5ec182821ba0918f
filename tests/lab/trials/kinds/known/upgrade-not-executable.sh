# shellcheck shell=bash
# A new program was copied without its mode. systemd.exec(5) describes exit code 203.
#: source = "https://github.com/kelseyhightower/kubernetes-the-hard-way/issues/833"
#: platforms = ["systemd"]
#: codes = ["config.permission", "config.invalid", "member.down"]
#: reason = "203/EXEC|step EXEC|execut|permission denied|cannot run|could not run"
#: place = "/opt/etcd/bin/etcd|upgrade.conf"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["/opt/etcd/bin/etcd", "executable", "execstart", "upgrade.conf"], run = "mend" }]
#: edits = [{ cues = [""], from = "/opt/etcd/bin/etcd", to = "/usr/bin/etcd" }]

inject() {
  install -D -m 644 /usr/bin/etcd /opt/etcd/bin/etcd
  add_drop_in upgrade.conf '[Service]' ExecStart= 'ExecStart=/opt/etcd/bin/etcd'
  restart_etcd
}

has_struck() {
  etcd_log | grep -F '203/EXEC'
}

mend() {
  chmod 755 /opt/etcd/bin/etcd
}

undo() {
  rm /opt/etcd/bin/etcd
  remove_drop_in upgrade.conf
  restart_etcd
}
