# shellcheck shell=bash
# A playbook for new hosts ran on most members: it deleted their data and started them as new.
#: platforms = ["systemd", "containers"]
#: members = [3, 5]
#: victims = "majority"
#: codes = ["data.lost", "member.mismatch", "recovery.rebuild", "quorum.lost"]
#: reason = "empty|wiped|deleted|lost its data|lost their data|bootstrapped"
#: hurts_clients = true
#: slows = true
#: data = "lost"

inject() {
  stop_etcd
  rm -r "$DATA_DIR/member"
  set_flag initial-cluster-state new
  start_etcd
}

has_struck() {
  is_refused_as_empty && ! serves
}
