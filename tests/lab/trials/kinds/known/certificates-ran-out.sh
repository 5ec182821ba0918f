# shellcheck shell=bash
# The yearly renewal missed one member, which shows at its next restart.
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["tls"]
#: codes = ["tls.expired"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "replace the certificate", "new certificate", "reissue", "issue a", "issue the", "renew the",
#: ], run = "issue_certificates" }]

inject() {
  stop_etcd
  valid_from='1 year ago' valid_until='1 second ago' issue_certificates
  start_etcd
}

has_struck() {
  has_lasted 5 && certificate_is_refused
}

undo() {
  issue_certificates
  restart_etcd
}
