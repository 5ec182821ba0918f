# shellcheck shell=bash disable=SC2034,SC2153 # the lab sets variables, and the kinds use them
# The functions that a kind can use on every platform. README.md describes them.

MANIFEST=/etc/kubernetes/manifests/etcd.yaml
ENVIRONMENT_FILE=/etc/default/etcd
DROP_INS=/etc/systemd/system/etcd.service.d
PKI=/etc/etcd/pki
[ "$PLATFORM" != kubeadm ] || PKI=/etc/kubernetes/pki/etcd

stop_etcd() {
  case $PLATFORM in
    systemd) systemctl stop etcd ;;
    containers) docker stop etcd >/dev/null ;;
    kubeadm)
      systemctl stop kubelet
      # containerd reports an error if the container ends just as it is killed.
      stop_pod_container || { sleep 2 && stop_pod_container; }
      ;;
  esac
}

stop_pod_container() {
  crictl ps --name '^etcd$' -q | xargs -r crictl -t 30s stop --timeout 10 >/dev/null
}

start_etcd() {
  case $PLATFORM in
    systemd)
      systemctl reset-failed etcd 2>/dev/null
      systemctl start --no-block etcd
      ;;
    containers) docker start etcd >/dev/null ;;
    kubeadm) systemctl start kubelet ;;
  esac || true
}

restart_etcd() {
  stop_etcd || true
  start_etcd
}

# Asks the supervisor, because a host may run a second etcd. Fails if the member does not run.
etcd_pid() {
  case $PLATFORM in
    systemd) systemctl show --value -p MainPID etcd ;;
    containers) docker inspect -f '{{.State.Pid}}' etcd ;;
    kubeadm)
      crictl ps --name '^etcd$' -q |
        xargs -r crictl inspect -o go-template --template '{{.info.pid}}'
      ;;
  esac | grep -x '[1-9][0-9]*'
}

unit_log() {
  journalctl -q --no-pager --since "@${SINCE:-0}" "${@/#/--unit=}"
}

etcd_log() {
  case $PLATFORM in
    systemd) unit_log etcd ;;
    containers)
      unit_log docker
      # A request would start a stopped daemon through its socket.
      systemctl -q is-active docker && docker logs --since "${SINCE:-0}" etcd 2>&1
      ;;
    kubeadm)
      unit_log kubelet
      sort -s -k 1,1 /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null |
        awk -v since="$(date -d "@${SINCE:-0}" +%FT%T)" '$1 >= since'
      ;;
  esac || true
}

# Prints the path of etcd, etcdctl or etcdutl. An image's file also runs while its container is down.
# After an upgrade a host has two images, and the newer one counts.
etcd_program() {
  local file newest=''
  for file in "/usr/bin/$1" /var/lib/docker/{overlay2/*/diff,vfs/dir/*}"/usr/local/bin/$1" \
    /var/lib/containerd/*/snapshots/*/fs"/usr/local/bin/$1"; do
    if [[ -x $file && $file -nt $newest ]]; then newest=$file; fi
  done
  [ -n "$newest" ] && echo "$newest"
}

ctl() {
  local flags=(--endpoints "$SCHEME://$URL_HOST:2379") client=$PKI/client
  [ "$PLATFORM" != kubeadm ] || client=$PKI/healthcheck-client
  [ "$SCHEME" = http ] || flags+=(--cacert "$PKI/ca.crt" --cert "$client.crt" --key "$client.key")
  [ -z "$AUTH" ] || flags+=(--user "$AUTH")
  # etcdctl 3.3 needs this variable, and 3.6 warns about it.
  [[ $VERSION != 3.3.* ]] || local -x ETCDCTL_API=3
  "$(etcd_program etcdctl)" "${flags[@]}" "$@"
}

serves() {
  ctl --dial-timeout 2s --command-timeout 3s endpoint health >/dev/null 2>&1
}

variable_of_flag() {
  local name=${1^^}
  echo "ETCD_${name//-/_}"
}

get_flag() {
  case $PLATFORM in
    systemd) sed -n "s/^$(variable_of_flag "$1")=//p" "$ENVIRONMENT_FILE" | tr -d '"' ;;
    containers) container_list .Config.Cmd | sed -n "s/^--$1=//p" ;;
    kubeadm) sed -n "s/^ *- --$1=//p" "$MANIFEST" ;;
  esac | tail -n 1
}

set_flag() {
  replace_flag "$1" "$2"
}

unset_flag() {
  replace_flag "$1"
}

# replace_flag NAME [VALUE]
replace_flag() {
  local words
  case $PLATFORM in
    systemd)
      sed -i "/^$(variable_of_flag "$1")=/d" "$ENVIRONMENT_FILE"
      [ $# = 1 ] || echo "$(variable_of_flag "$1")=\"$2\"" >>"$ENVIRONMENT_FILE"
      ;;
    containers)
      mapfile -t words < <(container_list .Config.Cmd | grep -v "^--$1=")
      recreate_container -- "${words[@]}" ${2+"--$1=$2"}
      ;;
    kubeadm) edit_manifest -e "/^ *- --$1=/d" -e "${2+/^    - etcd\$/a\\    - --$1=$2}" ;;
  esac
}

# Takes sed's arguments. The kubelet would read the temporary file of `sed -i` as a second pod.
edit_manifest() {
  local draft=/etc/kubernetes/.etcd.yaml
  cp -p "$MANIFEST" "$draft" && sed -i "$@" "$draft" && mv "$draft" "$MANIFEST"
}

container_list() {
  docker inspect -f "{{range $1}}{{println .}}{{end}}" etcd | sed '/^$/d'
}

# recreate_container [OPTION]... [-- COMMAND...]: keeps the image, volumes, variables, restart policy
# and the limits of memory and threads. `--unset=NAME` drops a variable. Nothing is started.
# The variable IMAGE names another image.
recreate_container() {
  local image options volumes variables words
  image=${IMAGE:-$(docker inspect -f '{{.Config.Image}}' etcd)}
  read -ra options < <(docker inspect etcd -f '{{with .HostConfig -}}
    --network={{.NetworkMode}} --restart={{.RestartPolicy.Name}} --memory={{.Memory}}
    {{- with .MemorySwap}} --memory-swap={{.}}{{end}}
    {{- with .PidsLimit}} --pids-limit={{.}}{{end}}{{end}}')
  mapfile -t volumes < <(container_list .HostConfig.Binds)
  mapfile -t variables < <(container_list .Config.Env)
  mapfile -t words < <(container_list .Config.Cmd)
  while [ $# -gt 0 ] && [ "$1" != -- ]; do
    case $1 in
      --unset=*) mapfile -t variables < <(printf '%s\n' "${variables[@]}" | grep -v "^${1#*=}=") ;;
      *) options+=("$1") ;;
    esac
    shift
  done
  [ $# = 0 ] || words=("${@:2}")
  {
    docker stop etcd && docker rm etcd &&
      docker create --name etcd "${volumes[@]/#/--volume=}" "${variables[@]/#/--env=}" \
        "${options[@]}" "$image" "${words[@]}"
  } >/dev/null
}

# Prints the settings of Debian's unit in the form of --config-file.
settings_as_yaml() {
  local settings tls='(cert-file|key-file|trusted-ca-file|client-cert-auth):'
  settings=$(sed -nE 's/^ETCD_([A-Z_]+)=/\L\1: /p' "$ENVIRONMENT_FILE" | tr _ - | tr -d '"')
  grep -vE "^data-dir:|$tls" <<<"$settings"
  echo "data-dir: $DATA_DIR"
  [ "$SCHEME" = https ] || return 0
  echo client-transport-security:
  sed -nE "s/^$tls/  \1:/p" <<<"$settings"
  echo peer-transport-security:
  sed -nE "s/^peer-$tls/  \1:/p" <<<"$settings"
}

unit_has_failed() {
  systemctl show -p SubState etcd | grep -qE 'failed|auto-restart'
}

# add_drop_in FILE LINE...
add_drop_in() {
  mkdir -p "$DROP_INS"
  printf '%s\n' "${@:2}" >"$DROP_INS/$1"
  systemctl daemon-reload
}

remove_drop_in() {
  rm -f "$DROP_INS/$1"
  systemctl daemon-reload
}

# keep_running UNIT SCRIPT: the script is text for bash. It may call `ctl` and `etcd_pid`.
keep_running() {
  local unit=${1%.service}
  mkdir -p "/opt/$unit"
  {
    echo '#!/bin/bash'
    declare -p PLATFORM VERSION NAME ADDRESS PEERS PEER_ADDRESSES SCHEME URL_HOST DATA_DIR AUTH PKI
    declare -f ctl etcd_program etcd_pid
    echo "$2"
  } >"/opt/$unit/run"
  chmod 700 "/opt/$unit/run"
  printf '%s\n' '[Unit]' StartLimitIntervalSec=0 '[Service]' "ExecStart=/opt/$unit/run" \
    Restart=always RestartSec=1 TimeoutStopSec=5 '[Install]' WantedBy=multi-user.target \
    >"/etc/systemd/system/$unit.service"
  systemctl -q enable --now "$unit"
}

end_job() {
  local unit=${1%.service}
  [ -e "/etc/systemd/system/$unit.service" ] || return 0
  systemctl -q disable --now "$unit"
}

# at_each_boot UNIT START STOP: runs a command now and before the network of each boot. `end_job`
# runs the other command.
at_each_boot() {
  printf '%s\n' '[Unit]' 'Before=network.target etcd.service docker.service kubelet.service' \
    '[Service]' Type=oneshot RemainAfterExit=yes "ExecStart=$2" "ExecStop=-$3" '[Install]' \
    WantedBy=multi-user.target >"/etc/systemd/system/$1.service"
  systemctl -q enable --now "$1"
}

# filter_input UNIT RULE...: applies rules of nftables to incoming packets, until `end_job UNIT`.
filter_input() {
  printf '%s\n' "table inet $1 {" 'chain input {' 'type filter hook input priority 0;' \
    'iif lo accept' "${@:2}" '}' '}' >"/etc/$1.nft"
  at_each_boot "$1" "nft -f /etc/$1.nft" "nft delete table inet $1"
}

has_lasted() {
  (($(date +%s) - SINCE >= $1))
}

# retry COMMAND...: repeats a command until it succeeds, for up to 90 s.
retry() {
  local end=$((SECONDS + 90))
  until "$@"; do
    ((SECONDS < end)) || return 1
    sleep 1
  done
}

# put_bytes KEY COUNT
put_bytes() {
  head -c "$2" /dev/zero | tr '\0' v | ctl put "$1"
}

# Replaces the server's and the peer's certificate, and keeps their keys and subjects. The variables
# `issuer` (a path without suffix), `alt_names`, `valid_from` and `valid_until` make them faulty.
issue_certificates() {
  local work use ca=${issuer:-$PKI/ca}
  work=$(mktemp -d)
  printf '%s\n' '[ca]' default_ca=site '[site]' "database=$work/index" "new_certs_dir=$work" \
    rand_serial=yes default_md=sha256 policy=any x509_extensions=member '[any]' commonName=optional \
    '[member]' basicConstraints=critical,CA:FALSE extendedKeyUsage=serverAuth,clientAuth \
    "subjectAltName=${alt_names:-DNS:$NAME,DNS:localhost,IP:$ADDRESS,IP:127.0.0.1}" >"$work/settings"
  for use in server peer; do
    : >"$work/index"
    openssl x509 -x509toreq -in "$PKI/$use.crt" -signkey "$PKI/$use.key" -out "$work/request"
    openssl ca -batch -notext -preserveDN -config "$work/settings" -cert "$ca.crt" \
      -keyfile "$ca.key" -in "$work/request" -out "$work/new" \
      -startdate "$(date -u -d "${valid_from:-1 hour ago}" +%Y%m%d%H%M%SZ)" \
      -enddate "$(date -u -d "${valid_until:-1 year}" +%Y%m%d%H%M%SZ)" 2>"$work/log" ||
      { cat "$work/log" >&2 && return 1; }
    cat "$work/new" >"$PKI/$use.crt"
  done
  rm -r "$work"
}

# curl checks names only after the handshake, which TLS 1.2 fails without a client's certificate.
certificate_is_refused() {
  timeout 3 openssl s_client -connect "$ADDRESS:2380" -CAfile "$PKI/ca.crt" -verify_ip "$ADDRESS" \
    </dev/null 2>&1 | grep '^verify error'
}

# Restarts the member with zeros in both meta pages of its database.
zero_database() {
  stop_etcd
  dd if=/dev/zero of="$DATA_DIR/member/snap/db" bs=4096 count=2 conv=notrunc status=none
  start_etcd
}

# An empty member fails in one of these ways, depending on its --initial-cluster and its state. One
# that was once replaced takes its first ID again, which was removed.
is_refused_as_empty() {
  etcd_log | grep -iE 'been bootstrapped|tocommit|count is unequal|ID mismatch|permanently removed'
}

# Runs etcdctl against the first other member that serves.
ctl_of_peer() {
  local peer
  for peer in $PEER_ADDRESSES; do
    URL_HOST=$peer serves || continue
    URL_HOST=$peer ctl "$@"
    return
  done
  return 1
}

leave_cluster() {
  local list id
  list=$(ctl_of_peer member list) || return 1
  id=$(awk -F ', ' -v name="$NAME" '$3 == name { print $1 }' <<<"$list")
  [ -z "$id" ] || ctl_of_peer member remove "$id"
}

# Replaces this member by an empty one, as etcd's manual says. etcd refuses a change of its members
# until they have been connected for 5 s.
join_anew() {
  local answer
  stop_etcd
  retry leave_cluster
  rm -rf "$DATA_DIR/member"
  answer=$(retry ctl_of_peer member add "$NAME" --peer-urls "$SCHEME://$URL_HOST:2380")
  set_flag initial-cluster "$(sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p' <<<"$answer")"
  set_flag initial-cluster-state existing
  start_etcd
}
