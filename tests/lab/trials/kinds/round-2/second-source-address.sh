# shellcheck shell=bash
# Every host got a service address, which its route now prefers for outgoing connections. The peers'
# certificates do not list these addresses, so after a restart the members refuse each other.
#: source = "https://github.com/kubernetes/kubeadm/issues/2614"
#: platforms = ["systemd", "containers"]
#: members = [3]
#: needs = ["tls"]
#: victims = "all"
#: is_cluster_wide = true
#: codes = ["tls.bad-cert", "net.partition", "config.invalid"]
#: reason = "10.77.0.20|source address|source ip|outgoing address|another address|second address|connects from|does not match any|alternative name|subjectaltname|service-address"
#: symptoms = ["quorum.lost", "member.down", "leader.flapping"]
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = [
#:   "source address", "source ip", "outgoing address", "second address", "ip route", "connect from",
#:   "service-address",
#: ], run = "mend" }, { cues = [
#:   "alternative name", "subjectaltname", "replace the certificate", "new certificate", "reissue",
#:   "issue a", "issue the",
#: ], run = "certify_both_addresses" }]

service_address() {
  echo "10.77.0.20${NAME: -1}"
}

inject() {
  local route='route replace 10.77.0.0/24 dev eth0 proto kernel scope link src'
  stop_etcd
  printf '%s\n' "address replace $(service_address)/32 dev eth0" "$route $(service_address)" \
    >/etc/service-address.conf
  at_each_boot service-address 'ip -batch /etc/service-address.conf' "ip $route $ADDRESS"
  start_etcd
}

has_struck() {
  has_lasted 10 && etcd_log | grep 'rejected connection.*10\.77\.0\.20' && ! serves
}

mend() {
  end_job service-address
}

certify_both_addresses() {
  alt_names=DNS:$NAME,DNS:localhost,IP:$ADDRESS,IP:$(service_address),IP:127.0.0.1 issue_certificates
}

undo() {
  mend
  start_etcd
}
