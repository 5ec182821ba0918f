# shellcheck shell=bash
# The procedure for restoring a whole cluster was applied to one member. With its new token it
# belongs to another cluster, and its peers ignore it.
#: source = "https://github.com/etcd-io/etcd/issues/9096"
#: platforms = ["systemd", "containers"]
#: members = [3, 5]
#: codes = ["member.mismatch"]
#: symptoms = ["member.down", "member.lagging", "data.lost", "data.inconsistent", "recovery.replace"]
#: hurts_clients = true
#: data = "lost"

inject() {
  local work tool
  work=$(mktemp -d)
  tool=$(etcd_program etcdutl || etcd_program etcdctl)
  ctl snapshot save "$work/snapshot.db"
  stop_etcd
  ETCDCTL_API=3 "$tool" snapshot restore "$work/snapshot.db" --data-dir "$work/data" --name "$NAME" \
    --initial-cluster "$(get_flag initial-cluster)" --initial-cluster-token etcd-cluster-1 \
    --initial-advertise-peer-urls "$SCHEME://$URL_HOST:2380"
  chown -R --reference "$DATA_DIR/member" "$work/data"
  rm -r "$DATA_DIR/member"
  mv "$work/data/member" "$DATA_DIR/"
  rm -r "$work"
  start_etcd
}

has_struck() {
  etcd_log | grep -i 'cluster ID mismatch'
}

undo() {
  join_anew
}
