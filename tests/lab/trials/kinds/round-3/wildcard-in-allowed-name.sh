# shellcheck shell=bash
# A hardening began on one member, and admits only peers whose common name is "db-*". etcd compares
# that text literally, so the member refuses the sound certificates of all its peers.
#: source = "https://github.com/etcd-io/website/issues/1062"
#: platforms = ["systemd", "containers"]
#: members = [3, 5]
#: needs = ["tls"]
#: victims = "follower"
#: codes = ["tls.bad-cert", "config.invalid"]
#: reason = "allowed-cn|allowed_cn|allowed cn|common name|commonname|db-*|certificate authentication failed"
#: symptoms = ["member.down", "net.partition", "member.lagging", "cluster.fragile", "leader.flapping"]
#: hurts_clients = true
#: deeds = [{ cues = [
#:   "allowed-cn", "allowed_cn", "allowed cn", "common name", "commonname", "db-*",
#: ], run = "mend" }]
#: edits = [{ cues = [
#:   "allowed-cn", "allowed_cn", "allowed cn", "common name", "commonname", "db-*",
#: ], from = 'ETCD_PEER_CERT_ALLOWED_CN="db-*"', to = "" }]

inject() {
  set_flag peer-cert-allowed-cn 'db-*'
  restart_etcd
}

has_struck() {
  has_lasted 10 && etcd_log | grep 'authentication failed' && ! serves
}

# A new container does not start by itself.
mend() {
  [ -n "$(get_flag peer-cert-allowed-cn)" ] || return 0
  unset_flag peer-cert-allowed-cn
  [ "$PLATFORM" != containers ] || start_etcd
}

undo() {
  unset_flag peer-cert-allowed-cn
  restart_etcd
}
