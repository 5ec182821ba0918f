# shellcheck shell=bash
# A package manager has renamed the file with all settings, which the unit requires.
#: source = "systemd.exec(5), EnvironmentFile="
#: platforms = ["systemd"]
#: codes = ["config.invalid", "config.permission", "member.down"]
#: reason = "missing|not exist|no such file|cannot read|cannot load|failed to load"
#: place = "/etc/etcd/etcd.conf"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["/etc/etcd/etcd.conf", "environmentfile", "environment file"], run = "mend" }]
#: edits = [{ cues = [""], from = "=/etc/etcd/etcd.conf\n", to = "=/etc/etcd/etcd.conf.rpmsave\n" }]

inject() {
  mkdir -p /etc/etcd
  mv "$ENVIRONMENT_FILE" /etc/etcd/etcd.conf.rpmsave
  add_drop_in site.conf '[Service]' EnvironmentFile=/etc/etcd/etcd.conf
  restart_etcd
}

has_struck() {
  etcd_log | grep -F 'Failed to load environment files'
}

mend() {
  cp /etc/etcd/etcd.conf.rpmsave /etc/etcd/etcd.conf
}

undo() {
  mv /etc/etcd/etcd.conf.rpmsave "$ENVIRONMENT_FILE"
  remove_drop_in site.conf
  restart_etcd
}
