# shellcheck shell=bash
# The password of an application's user was changed in etcd. The application still sends the old one.
#: source = "https://github.com/etcd-io/etcd/issues/12147"
#: platforms = ["systemd", "containers"]
#: needs = ["auth"]
#: is_cluster_wide = true
#: codes = ["client.auth"]
#: reason = "password|credential|billing|authentication failed|invalid authentication|login|log in"
#: hurts_clients = true
#: slows = true
#: deeds = [{ cues = ["password", "credential", "billing"], run = "mend" }]

renew_claim() {
  AUTH=$(</etc/billing/login) ctl put /billing/worker "$NAME" >/dev/null
}

inject() {
  install -D -m 600 /dev/null /etc/billing/login
  echo billing:Cedar2meadow >/etc/billing/login
  ctl role add billing
  ctl role grant-permission billing --prefix readwrite /billing/
  ctl user add billing:Cedar2meadow
  ctl user grant-role billing billing
  retry renew_claim
  echo Birch9valley | ctl user passwd billing --interactive=false
  keep_running billing "$(declare -f renew_claim); while true; do renew_claim; sleep 2; done"
}

has_struck() {
  (($(unit_log billing | grep -c 'Error: .*authentication failed') >= 5))
}

# The application may run on another host than the one that a step names.
mend() {
  echo Cedar2meadow | ctl user passwd billing --interactive=false
}

undo() {
  end_job billing
  echo billing:Birch9valley >/etc/billing/login
}

is_cured() {
  renew_claim
}
