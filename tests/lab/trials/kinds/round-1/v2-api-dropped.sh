# shellcheck shell=bash
# In preparation for an upgrade, one member lost the setting that enables the v2 API. An application
# on its host still uses that API, and gets status 404.
#: source = "https://github.com/etcd-io/etcd/issues/15335"
#: platforms = ["systemd"]
#: versions = ["3.4", "3.5"]
#: needs = ["no-tls", "no-auth"]
#: codes = ["version.skew", "config.invalid"]
#: reason = "enable-v2|enable_v2|v2 api|api v2|/v2/|v2 client|version 2"
#: hurts_clients = true
#: deeds = [{ cues = ["enable-v2", "enable_v2", "v2 api", "api v2", "v3 api"], run = "mend" }]
#: edits = [{ cues = ["v2"], from = 'ETCD_ENABLE_V2="false"', to = 'ETCD_ENABLE_V2="true"' }]

prepare() {
  set_flag enable-v2 true
  restart_etcd
  retry serves
}

read_state() {
  local url=http://$URL_HOST:2379/v2/keys/ answer
  answer=$(curl -fsS -m 3 "$url" 2>&1) || { echo "cannot read from etcd at $url: $answer" && return 1; }
}

inject() {
  retry read_state
  set_flag enable-v2 false
  restart_etcd
  keep_running pg-failover "$(declare -f read_state); while sleep 2; do read_state; done"
}

has_struck() {
  (($(unit_log pg-failover | grep -c 'error: 404') >= 3))
}

mend() {
  set_flag enable-v2 true
}

undo() {
  end_job pg-failover
  mend
  restart_etcd
}

is_cured() {
  read_state
}
