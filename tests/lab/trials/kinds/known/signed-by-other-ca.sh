# shellcheck shell=bash
# A member's certificates were renewed with the CA of another environment.
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["tls"]
#: codes = ["tls.bad-cert"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "replace the certificate", "new certificate", "reissue", "issue a", "issue the", "renew the",
#: ], run = "issue_certificates" }]

inject() {
  local folder
  folder=$(mktemp -d)
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=staging-ca \
    -days 3650 -keyout "$folder/ca.key" -out "$folder/ca.crt" 2>/dev/null
  stop_etcd
  issuer=$folder/ca issue_certificates
  rm -r "$folder"
  start_etcd
}

has_struck() {
  has_lasted 5 && certificate_is_refused
}

undo() {
  issue_certificates
  restart_etcd
}
