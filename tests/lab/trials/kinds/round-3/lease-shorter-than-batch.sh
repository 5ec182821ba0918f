# shellcheck shell=bash
# A worker renews its lease only between batches, and every fourth batch outlasts the lease. Its
# registration vanishes and its result is refused. In the source, an outage delays the renewal.
#: source = "https://github.com/smallnest/rpcx/issues/420"
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["no-auth"]
#: recurs = true
#: is_cluster_wide = true
#: codes = ["client.lease"]
#: hurts_clients = true
#: deeds = [{ cues = [
#:   " ttl", "time to live", "time-to-live", "keepalive", "keep-alive", "keep alive", "longer lease",
#:   "renews", "renew the lease", "renew its lease", "renew their lease", "renewal", "thumbnails",
#: ], run = "mend" }]

work_on_batches() {
  local ttl lease seconds
  ttl=$(sed -n 's/^ttl=//p' /etc/thumbnails.conf)
  lease=$(ctl lease grant "$ttl" | awk '{ print $2 }')
  ctl put --lease "$lease" "/thumbnails/workers/$NAME" ready >/dev/null || return 1
  echo "registered in etcd with lease $lease, TTL $ttl s"
  for seconds in 1 1 1 9; do
    sleep "$seconds"
    echo "batch done in $seconds s"
    ctl put --lease "$lease" "/thumbnails/results/$NAME" "$(date +%s)" >/dev/null || return 1
    ctl lease keep-alive --once "$lease" >/dev/null || return 1
  done
  ctl lease revoke "$lease" >/dev/null
}

inject() {
  echo ttl=5 >/etc/thumbnails.conf
  keep_running thumbnails "$(declare -f work_on_batches); while sleep 1; do work_on_batches; done"
}

has_struck() {
  (($(unit_log thumbnails | grep -c 'Error: .*lease not found') >= 2))
}

# The worker may run on another host than the one that a step names.
mend() {
  ssh -n -o BatchMode=yes "${VICTIMS%% *}" 'echo ttl=60 >/etc/thumbnails.conf'
}

undo() {
  end_job thumbnails
}

is_cured() {
  ! systemctl -q is-active thumbnails || ! grep -qx ttl=5 /etc/thumbnails.conf
}
