# shellcheck shell=bash disable=SC2154 # sourced after site.sh
# A member as an administrator sets it up by hand, under systemd or in a container.

pki=/etc/etcd/pki

# etcdctl and curl take the same flags for a client's certificate.
client_flags=()
[ -z "${tls:-}" ] ||
  client_flags=(--cacert "$pki/ca.crt" --cert "$pki/client.crt" --key "$pki/client.key")

# advertised_url HOST PORT
advertised_url() {
  local host=$1
  [ -n "$by_name" ] || host=$(address_of "$1")
  echo "http${tls:+s}://$host:$2"
}

# Prints the flags of the member $1, one NAME=VALUE a line, without their dashes.
member_flags() {
  local scheme=http${tls:+s} address peer
  address=$(address_of "$1")
  echo "name=$1"
  echo "listen-peer-urls=$scheme://$address:2380"
  echo "listen-client-urls=$scheme://$address:2379,$scheme://127.0.0.1:2379"
  echo "initial-advertise-peer-urls=$(advertised_url "$1" 2380)"
  echo "advertise-client-urls=$(advertised_url "$1" 2379)"
  printf initial-cluster=
  for peer in "${names[@]}"; do echo "$peer=$(advertised_url "$peer" 2380)"; done | paste -sd ,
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
  on "$1" curl -fs --max-time 3 "${client_flags[@]}" "http${tls:+s}://127.0.0.1:2379/health" \
    >/dev/null 2>&1 </dev/null
}

# Runs etcdctl against the first member. The platform sets `etcdctl` to the words that start it.
administer() {
  on "${names[0]}" "${etcdctl[@]}" --endpoints "http${tls:+s}://127.0.0.1:2379" \
    --dial-timeout 20s --command-timeout 20s "${client_flags[@]}" "$@" >/dev/null </dev/null
}

# Adds the user of the lab's own clients, and prints its login. Its hash has bcrypt's lowest cost,
# because on a busy machine etcd would log each login at the usual cost as a slow request.
add_client_user() {
  # shellcheck disable=SC2016 # the dollar signs belong to the hash
  local login=shop:Maple4orchard hash='$2a$04$Zq1vYw8kT3nB5xLr0cHd7e1hy1fB.sW9uCkXoMYmw/k0OJgfr.0EG'
  administer user add "$login" && administer user grant-role shop root &&
    on "${names[0]}" curl -fsS --max-time 20 "${client_flags[@]}" \
      --data "{\"name\": \"shop\", \"hashedPassword\": \"$(printf %s "$hash" | base64 -w 0)\"}" \
      "http${tls:+s}://127.0.0.1:2379/v3/auth/user/changepw" >/dev/null </dev/null &&
    echo "$login"
}

enable_authentication() {
  local login=root:Tulip7harbour
  administer user add "$login" && administer role add root &&
    administer user grant-role root root || return 1
  case $etcd in
    3.[34].*) echo "$login" ;; # these versions take no ready hash
    *) add_client_user ;;
  esac >"$dir/client-login" || return 1
  administer auth enable && echo "$login" >"$dir/login"
}
