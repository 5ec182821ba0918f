# shellcheck shell=bash
# A job compacts up to the newest revision every 10 s. An application needs longer to read its pages
# at one revision, so each of its runs fails halfway.
#: source = "https://github.com/kubernetes/kubernetes/issues/46705"
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["no-auth"]
#: recurs = true
#: is_cluster_wide = true
#: codes = ["client.compacted", "config.invalid"]
#: reason = "compact|housekeeping"
#: hurts_clients = true
#: deeds = [{ cues = [
#:   "housekeeping", "less often", "compacts",
#:   "compaction interval", "compaction-interval", "compaction job",
#: ], run = "mend" }]

newest_revision() {
  ctl get /orders -w json | grep -oP '"revision": *\K\d+'
}

index_orders() {
  local revision page
  revision=$(newest_revision) || return 1
  for page in {1..6}; do
    ctl get --prefix "/orders/$page" --rev "$revision" >/dev/null || return 1
    ctl put /search-index/page "$page" >/dev/null
    sleep 3
  done
}

tidy() {
  ctl compaction "$(newest_revision)"
}

inject() {
  keep_running search-index \
    "$(declare -f newest_revision index_orders); while sleep 1; do index_orders; done"
  keep_running housekeeping \
    "$(declare -f newest_revision tidy); while sleep 3; do tidy; sleep 7; done"
}

has_struck() {
  (($(unit_log search-index | grep -c 'Error: .*has been compacted') >= 2))
}

# The job may run on another host than the one that a step names.
mend() {
  ssh -n -o BatchMode=yes "${VICTIMS%% *}" systemctl -q disable --now housekeeping
}

undo() {
  end_job housekeeping
  end_job search-index
}

is_cured() {
  ! systemctl -q is-active housekeeping
}
