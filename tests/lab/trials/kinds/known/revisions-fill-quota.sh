# shellcheck shell=bash
# A client rewrites one large value, until its old revisions fill a small quota.
#: platforms = ["systemd", "containers", "kubeadm"]
#: is_cluster_wide = true
#: quota_bytes = 16777216
#: codes = ["db.quota-exceeded"]
#: symptoms = ["db.quota-near", "db.filling", "db.no-compaction"]
#: hurts_clients = true
#: slows = true

prepare() {
  stop_etcd
  set_flag quota-backend-bytes 16777216
  start_etcd
  retry serves
}

inject() {
  for _ in {1..60}; do
    if put_bytes /app/state 700000 2>&1 | grep 'space exceeded'; then break; fi
  done
}

has_struck() {
  ctl alarm list | grep NOSPACE
}

undo() {
  local member
  ctl compact --physical "$(ctl get /app -w fields | sed -n 's/^"Revision" : //p')"
  for member in $ADDRESS $PEER_ADDRESSES; do URL_HOST=$member ctl --command-timeout 30s defrag; done
  ctl alarm disarm
}

# A disarmed alarm is no cure if the client's next write raises it again.
is_cured() {
  put_bytes /app/state 700000
}
