# shellcheck shell=bash disable=SC2154 # sourced after site.sh
# A member as an administrator sets it up by hand, under systemd or in a container.

pki=/etc/etcd/pki

# Prints the flags of the member $1, one NAME=VALUE a line, without their dashes.
member_flags() {
  local scheme=http${tls:+s} address
  address=$(address_of "$1")
  echo "name=$1"
  echo "listen-peer-urls=$scheme://$address:2380"
  echo "listen-client-urls=$scheme://$address:2379,$scheme://127.0.0.1:2379"
  echo "initial-advertise-peer-urls=$scheme://$address:2380"
  echo "advertise-client-urls=$scheme://$address:2379"
  echo "initial-cluster=$(sed "s| |=$scheme://|; s|\$|:2380|" "$dir/hosts" | paste -sd ,)"
  echo "initial-cluster-state=new"
  echo "initial-cluster-token=shop"
  [ -n "$tls" ] || return 0
  printf '%s\n' "cert-file=$pki/server.crt" "key-file=$pki/server.key" \
    "peer-cert-file=$pki/peer.crt" "peer-key-file=$pki/peer.key" \
    {,peer-}"trusted-ca-file=$pki/ca.crt" {,peer-}client-cert-auth=true
}

make_certificates() {
  [ -z "$tls" ] || "$here/make-certificates" certificates "$dir/hosts"
}

# install_certificates HOST ROOT
install_certificates() {
  [ -n "$tls" ] || return 0
  mkdir -p "$2$pki"
  cp "certificates/$1"/* "$2$pki/"
}

member_answers() {
  local flags=()
  [ -z "$tls" ] || flags=(--cacert "$pki/ca.crt" --cert "$pki/client.crt" --key "$pki/client.key")
  on "$1" curl -fs --max-time 3 "${flags[@]}" "http${tls:+s}://127.0.0.1:2379/health" \
    >/dev/null 2>&1 </dev/null
}
