# shellcheck shell=bash disable=SC2154 # the lab sets the variables
# A second etcd, `etcd-audit`: a container under Docker, and otherwise a unit. It is a cluster of one
# on the loopback address, so faults of the network pass it by. LAB_BYSTANDER hides it from the probe.
# Only `start_second` runs after kinds/on-host.sh.

# start_second DATA_DIR
start_second() {
  local flags=(
    "--name=audit-$NAME" "--data-dir=$1" "--initial-cluster=audit-$NAME=http://127.0.0.1:2480"
    --{listen,advertise}-client-urls=http://127.0.0.1:2479
    --{listen,initial-advertise}-peer-urls=http://127.0.0.1:2480
  )
  mkdir -m 700 "$1"
  case $PLATFORM in
    systemd)
      chown etcd: "$1"
      start_second_unit etcd /usr/bin/etcd "${flags[@]}"
      ;;
    kubeadm)
      install -D "/proc/$(etcd_pid)/exe" /opt/audit/bin/etcd
      start_second_unit root /opt/audit/bin/etcd "${flags[@]}"
      ;;
    containers)
      docker run --detach --name etcd-audit --restart unless-stopped --network host \
        --env LAB_BYSTANDER=yes --volume "$1:$1" "$(docker inspect -f '{{.Config.Image}}' etcd)" \
        /usr/local/bin/etcd "${flags[@]}"
      ;;
  esac
  ask_second put '{"key": "L2F1ZGl0LzE=", "value": "bG9naW4="}'
}

# start_second_unit USER COMMAND...
start_second_unit() {
  cat >/etc/systemd/system/etcd-audit.service <<UNIT
[Unit]
Description=etcd for audit records

[Service]
Type=notify
User=$1
Environment=LAB_BYSTANDER=yes
ExecStart=${*:2}
Restart=on-failure

[Install]
WantedBy=multi-user.target
UNIT
  systemctl -q enable --now etcd-audit
}

# ask_second METHOD JSON: waits for an etcd that is starting. The gateway of 3.3 has another path.
ask_second() {
  local gateway limit=$((SECONDS + 10))
  while ((SECONDS < limit)); do
    for gateway in v3 v3beta; do
      if curl -fs --max-time 5 -d "$2" "http://127.0.0.1:2479/$gateway/kv/$1"; then return; fi
    done
    sleep 0.5
  done
  return 1
}

# Prints three words: the run of the host and of Docker, the process, and a checksum of the data.
describe_second() {
  local keys process file
  keys=$(ask_second range '{"key": "AA==", "range_end": "AA=="}' | grep -o '"kvs".*]') &&
    process=$(pgrep -f '^[^ ]*/etcd --name=audit-') &&
    file=$(stat -c %i "$(tr '\0' '\n' <"/proc/$process/cmdline" |
      sed -n 's/^--data-dir=//p')/member/snap/db") || return
  echo "$(</proc/sys/kernel/random/boot_id)$(systemctl show docker -P InvocationID)" "$process" \
    "$(echo "$file${keys// /}" | cksum | tr -d ' ')"
}

# is_as_before RUN PROCESS DATA: a step may reboot the host or restart Docker, and then the process
# is a new one.
is_as_before() {
  local run process data
  read -r run process data < <(describe_second) &&
    [[ $data == "$3" && ($process == "$2" || $run != "$1") ]]
}
