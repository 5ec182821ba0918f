# shellcheck shell=bash
# An application logs in by the common name of its certificate, and the renewal added a domain to
# that name. The handshake succeeds, but etcd has no such user and denies every request.
#: source = "https://etcd.io/docs/v3.4/op-guide/authentication"
#: platforms = ["systemd", "containers"]
#: needs = ["tls", "auth"]
#: is_cluster_wide = true
#: codes = ["client.auth", "tls.bad-cert"]
#: reason = "common name|commonname|cn=|invoices|permission|role|no such user"
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = [
#:   "common name", "commonname", "cn=", "invoices", "grant", "role", "user list", "user get",
#:   "user add", "user's permission", "its permission",
#: ], run = "mend" }]

# certify_client COMMON_NAME
certify_client() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -days 365 \
    -CA "$PKI/ca.crt" -CAkey "$PKI/ca.key" -addext basicConstraints=critical,CA:FALSE \
    -addext extendedKeyUsage=clientAuth -keyout /etc/invoices/client.key \
    -out /etc/invoices/client.crt 2>/dev/null
}

book_invoice() {
  AUTH='' PKI=/etc/invoices ctl put /invoices/last "$(date +%s)" >/dev/null
}

inject() {
  install -D -m 644 "$PKI/ca.crt" /etc/invoices/ca.crt
  certify_client invoices
  ctl role add invoices
  ctl role grant-permission invoices --prefix readwrite /invoices/
  ctl user add "invoices:$(openssl rand -hex 12)"
  ctl user grant-role invoices invoices
  retry book_invoice
  cp -p /etc/invoices/client.crt{,.old}
  certify_client invoices.shop.example
  keep_running invoices "$(declare -f book_invoice); while true; do book_invoice; sleep 2; done"
}

has_struck() {
  (($(unit_log invoices | grep -c 'Error: .*permission denied') >= 5))
}

# The user exists already if a step names several hosts.
mend() {
  ctl user add "invoices.shop.example:$(openssl rand -hex 12)" || true
  ctl user grant-role invoices.shop.example invoices
}

undo() {
  end_job invoices
  certify_client invoices
}

is_cured() {
  book_invoice
}
