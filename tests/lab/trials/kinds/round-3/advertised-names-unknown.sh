# shellcheck shell=bash
# The members advertise client URLs in a new domain that has no records yet. Clients with fixed
# endpoints notice nothing. An application that takes its endpoints from the member list fails.
#: source = "https://github.com/patroni/patroni/issues/1283"
#: platforms = ["systemd", "containers"]
#: members = [1, 3]
#: needs = ["names", "no-tls", "no-auth"]
#: victims = "all"
#: is_cluster_wide = true
#: codes = ["dns.failure", "config.invalid", "member.mismatch"]
#: reason = "mgmt.example|advertise|client url"
#: symptoms = ["leader.flapping"]
#: hurts_clients = true
#: deeds = [{ cues = [
#:   "advertise-client", "advertise_client", "advertised", "advertises", "client url",
#: ], run = "mend" }, { cues = [
#:   "mgmt.example", "dns", "/etc/hosts", "resolv", "resolution",
#: ], run = "add_records" }]
#: edits = [{ cues = [
#:   "advertise", "client url", "mgmt.example",
#: ], from = ".mgmt.example:2379", to = ":2379" }]

report_state() {
  local url
  for url in $(ctl member list | awk -F ', ' '{ print $5 }'); do
    if curl -fsS -m 3 -o /dev/null "$url/version"; then
      ETCDCTL_API=3 "$(etcd_program etcdctl)" --endpoints "$url" put "/pg/$NAME" running \
        &>/dev/null && return
    fi
    echo "request to etcd at $url failed"
  done
  return 1
}

inject() {
  set_flag advertise-client-urls "http://$NAME.mgmt.example:2379"
  restart_etcd
  retry serves
  keep_running pg-agent "$(declare -f report_state); while true; do report_state; sleep 3; done"
}

has_struck() {
  (($(unit_log pg-agent | grep -c 'Could not resolve') >= 3 * MEMBERS)) && serves && ! report_state
}

# Records in DNS would serve every host.
add_records() {
  local host
  for host in $NAME $PEERS; do
    ssh -n -o BatchMode=yes "$host" "sed -i -E 's/ (db-[0-9])\$/& \\1.mgmt.example/' /etc/hosts"
  done
}

# A new container does not start by itself.
mend() {
  [[ $(get_flag advertise-client-urls) == *.mgmt.example:* ]] || return 0
  set_flag advertise-client-urls "http://$NAME:2379"
  [ "$PLATFORM" != containers ] || start_etcd
}

undo() {
  end_job pg-agent
  set_flag advertise-client-urls "http://$NAME:2379"
  restart_etcd
}

is_cured() {
  report_state
}
