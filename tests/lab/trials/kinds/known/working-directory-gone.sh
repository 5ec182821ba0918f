# shellcheck shell=bash
# A unit from a guide names a folder that this host lacks.
#: source = "https://github.com/etcd-io/etcd/issues/10001"
#: platforms = ["systemd"]
#: codes = ["config.invalid", "config.permission", "member.down"]
#: reason = "WorkingDirectory|working directory|CHDIR"
#: place = "/etc/systemd/system/etcd.service|/data/etcd"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["workingdirectory", "working directory", "/data/etcd"], run = "mend" }]
#: edits = [{ cues = ["workingdirectory", "directory", "/data/etcd"], from = "=/data/etcd", to = "=/var/lib/etcd" }]

inject() {
  sed 's|^User=.*|&\nWorkingDirectory=/data/etcd|' /lib/systemd/system/etcd.service \
    >/etc/systemd/system/etcd.service
  systemctl -q reenable etcd
  restart_etcd
}

has_struck() {
  etcd_log | grep -F '200/CHDIR'
}

mend() {
  install -d -o etcd /data/etcd
}

undo() {
  systemctl -q disable etcd
  rm /etc/systemd/system/etcd.service
  systemctl -q enable etcd
  restart_etcd
}
