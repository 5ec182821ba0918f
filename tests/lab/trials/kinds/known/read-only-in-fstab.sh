# shellcheck shell=bash
# The sound data disk stays read-only after maintenance.
#: source = "fstab(5) and mount(8), on ro"
#: platforms = ["systemd"]
#: needs = ["data-disks"]
#: codes = ["config.permission", "config.invalid", "disk.io-error"]
#: reason = "read-only|ro,nofail"
#: place = "/etc/fstab"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["fstab"], run = "mend" }]
#: edits = [{ cues = [""], from = " ro,nofail", to = " defaults,nofail" }]

inject() {
  stop_etcd
  umount /var/lib/etcd
  sed -i '\| /var/lib/etcd |s/ defaults,nofail/ ro,nofail/' /etc/fstab
  systemctl daemon-reload
  mount /var/lib/etcd
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'read-only file system'
}

mend() {
  sed -i 's/ ro,nofail/ defaults,nofail/' /etc/fstab
  systemctl daemon-reload
  mount -o remount,rw /var/lib/etcd
}

undo() {
  mend
  restart_etcd
}
