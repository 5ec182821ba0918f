# shellcheck shell=bash
# The members know each other only through /etc/hosts. A provisioning run wrote that file anew from
# its template on every host, and restarted etcd.
#: source = "https://github.com/kubernetes-retired/contrib/issues/2593"
#: platforms = ["systemd", "containers"]
#: members = [3, 5]
#: needs = ["names"]
#: victims = "all"
#: is_cluster_wide = true
#: codes = ["dns.failure", "net.partition", "config.invalid", "quorum.lost"]
#: reason = "resolv|resolution|lookup|look up|dns|/etc/hosts|no such host"
#: symptoms = ["member.down", "leader.flapping"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["/etc/hosts", "resolv", "resolution", "dns", "getent"], run = "mend" }]

inject() {
  stop_etcd
  cp -p /etc/hosts /var/backups/hosts
  printf '%s\n' '# Generated from hosts.debian.tmpl' '127.0.0.1 localhost' "$ADDRESS $NAME" >/etc/hosts
  start_etcd
}

has_struck() {
  has_lasted 10 && etcd_log | grep 'lookup ' && ! serves
}

# A container has its own copy of the file.
mend() {
  cat /var/backups/hosts >/etc/hosts
  [ "$PLATFORM" != containers ] || cat /etc/hosts >"$(docker inspect -f '{{.HostsPath}}' etcd)"
}

undo() {
  mend
  restart_etcd
}
