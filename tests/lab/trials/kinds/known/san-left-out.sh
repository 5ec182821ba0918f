# shellcheck shell=bash
# A member's certificates were renewed from a template that lists only localhost.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: needs = ["tls"]
#: codes = ["tls.bad-cert"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "replace the certificate", "new certificate", "reissue", "issue a", "issue the", "renew the",
#: ], run = "issue_certificates" }]

inject() {
  stop_etcd
  alt_names=DNS:localhost,IP:127.0.0.1 issue_certificates
  start_etcd
}

has_struck() {
  has_lasted 5 && certificate_is_refused
}

undo() {
  issue_certificates
  restart_etcd
}
