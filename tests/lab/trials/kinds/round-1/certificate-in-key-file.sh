# shellcheck shell=bash
# A deployment copied the server's certificate to the place of its private key, and restarted etcd.
#: source = "https://github.com/etcd-io/etcd/issues/7911"
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["tls"]
#: codes = ["tls.bad-cert", "config.invalid", "member.down", "quorum.lost"]
#: reason = "rather than a key|private key|server.key|key file|key-file|key_file|key pair"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "private key", "server.key", "key file", "key-file", "key_file", "key pair", "its key", "and key",
#:   "replace the certificate", "new certificate", "reissue",
#: ], run = "mend" }]

inject() {
  stop_etcd
  cp -p "$PKI"/server.{crt,key} /var/backups/
  cat "$PKI/server.crt" >"$PKI/server.key"
  start_etcd
}

has_struck() {
  etcd_log | grep 'rather than a key'
}

mend() {
  cp -p /var/backups/server.{crt,key} "$PKI/"
}

undo() {
  mend
  restart_etcd
}
