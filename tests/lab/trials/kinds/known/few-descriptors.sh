# shellcheck shell=bash
# The unit allows fewer open files than the clients keep connections. etcd ends within 30 s, when it
# looks for files to purge. With TLS, it would close these idle connections.
#: source = "https://github.com/deis/deis/pull/3311"
#: platforms = ["systemd"]
#: needs = ["no-tls"]
#: codes = ["fd.exhausted"]
#: reason = "LimitNOFILE|1024|1,024"
#: place = "zz-baseline.conf"
#: hurts_clients = true
#: deeds = [{ cues = ["zz-baseline.conf", "limitnofile"], run = "mend" }]
#: edits = [{ cues = [""], from = "LimitNOFILE=1024\n", to = "LimitNOFILE=65536\n" }]

prepare() {
  [[ " $VICTIMS " == *" $NAME "* ]] || return 0
  add_drop_in zz-baseline.conf '[Service]' LimitNOFILE=1024
  restart_etcd
}

inject() {
  local host
  echo "for _ in {1..600}; do exec {fd}<>/dev/tcp/\$1/2379; done; sleep 900" >/run/pool
  for host in 127.0.0.1 "$ADDRESS"; do
    systemd-run -q --collect --unit "pool-$host" bash /run/pool "$host"
  done
}

has_struck() {
  unit_has_failed && etcd_log | grep -F 'too many open files'
}

mend() {
  sed -i 's/=1024$/=65536/' "$DROP_INS/zz-baseline.conf"
  systemctl daemon-reload
}

undo() {
  systemctl stop 'pool-*'
  remove_drop_in zz-baseline.conf
  restart_etcd
}

is_cured() {
  [ "$(systemctl show --value -p LimitNOFILE etcd)" != 1024 ]
}
