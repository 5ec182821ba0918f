# shellcheck shell=bash
# Someone meant to allow requests of 10 MB, and gave --max-request-bytes the number of kilobytes.
# Small writes succeed, and the member refuses an application's documents of 40 kB.
#: source = "https://docs.mirantis.com/mke/3.9/ops/administer-cluster/manage-etcd/etcd-request-size-limit.html"
#: platforms = ["systemd", "containers", "kubeadm"]
#: codes = ["load.large-request", "config.invalid"]
#: reason = "max-request-bytes|max_request_bytes|too large|request size|size limit"
#: hurts_clients = true
#: deeds = [{ cues = ["max-request-bytes", "max_request_bytes", "request size"], run = "mend" }]
#: edits = [{ cues = ["max-request-bytes", "max_request_bytes"], from = "10240", to = "10485760" }]

publish() {
  ctl put /catalog/current "$(printf '%040000d' 0)" >/dev/null
}

inject() {
  stop_etcd
  set_flag max-request-bytes 10240
  start_etcd
  # Without its API server, the kubelet needs half a minute to start the pod.
  retry etcd_pid || true
  keep_running catalog "$(declare -f publish); while sleep 2; do publish; done"
}

has_struck() {
  (($(unit_log catalog | grep -c 'Error: .*request is too large') >= 3))
}

# A new container does not start by itself.
mend() {
  [ "$(get_flag max-request-bytes)" = 10240 ] || return 0
  unset_flag max-request-bytes
  [ "$PLATFORM" != containers ] || start_etcd
}

undo() {
  end_job catalog
  stop_etcd
  mend
  start_etcd
}

is_cured() {
  publish
}
