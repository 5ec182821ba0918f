# shellcheck shell=bash
# A second voter was added to a single member, and its host was never built. The quorum is now two,
# so the cluster can neither write nor remove the newcomer.
#: source = "https://github.com/etcd-io/etcd/issues/7820"
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [1]
#: needs = ["no-auth"]
#: is_cluster_wide = true
#: codes = ["quorum.lost", "member.down", "member.mismatch", "cluster.fragile", "recovery.rebuild"]
#: reason = "10.77.0.42|unstarted|never started|not started|never joined|not joined|was added|member add|added member|new member|second member|second voter"
#: symptoms = ["net.partition", "leader.flapping"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["force-new-cluster", "force_new_cluster"], run = "undo" }]

# etcdctl may fail after the change, when it asks the cluster for its members.
inject() {
  retry serves
  ctl member add "${NAME%1}2" --peer-urls "$SCHEME://10.77.0.42:2380" || true
}

has_struck() {
  has_lasted 12 && etcd_log | grep -F 10.77.0.42 && ! serves
}

# Without a quorum, only a start of etcd can change its members.
undo() {
  ! serves || return 0
  stop_etcd
  set_flag force-new-cluster true
  start_etcd
  retry serves
  stop_etcd
  unset_flag force-new-cluster
  start_etcd
}
