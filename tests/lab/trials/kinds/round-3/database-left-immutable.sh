# shellcheck shell=bash
# An administrator protected the database with `chattr +i` during maintenance, and forgot it. Owner,
# mode and contents are right, and not even root can open the file for writing. In the source, an
# installer leaves the attribute on the files of another product.
#: source = "https://antipaucity.com/?p=1096"
#: platforms = ["systemd", "containers", "kubeadm"]
#: codes = ["config.permission", "member.down"]
#: reason = "immutable|chattr|lsattr|attribute|not permitted"
#: symptoms = ["quorum.lost", "recovery.start", "cluster.fragile"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["immutable", "chattr", "lsattr", "attribute"], run = "mend" }]

inject() {
  stop_etcd
  chattr +i "$DATA_DIR/member/snap/db"
  start_etcd
}

has_struck() {
  etcd_log | grep 'snap/db: operation not permitted'
}

mend() {
  chattr -i "$DATA_DIR/member/snap/db"
}

undo() {
  mend
  restart_etcd
}
