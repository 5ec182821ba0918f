# shellcheck shell=bash
# The metrics have moved to the node's address for Prometheus, and the probes still ask 127.0.0.1.
# The startup probe gives up after 12 s in place of 250, so that the trial is short.
#: source = "https://github.com/rancher/rke2/issues/1100"
#: platforms = ["kubeadm"]
#: codes = ["config.invalid", "member.down"]
#: reason = "probe"
#: place = "/etc/kubernetes/manifests/etcd.yaml"
#: hurts_clients = true
#: deeds = [{ cues = ["listen-metrics-urls", "2381", "startupprobe", "startup probe"], run = "mend" }]
#: edits = [{ cues = ["probe", "listen-metrics-urls", "2381"], from = "=http://$ADDRESS:2381", to = "=http://127.0.0.1:2381" }]

inject() {
  stop_etcd
  edit_manifest -e "s/127.0.0.1:2381/$ADDRESS:2381/" \
    -e '/startupProbe/,$ { s/Threshold: 24/Threshold: 2/; /periodSeconds/s/10/1/ }'
  start_etcd
}

has_struck() {
  [ "$(etcd_log | sed -n "/stderr.*$ADDRESS:2381/,\$p" | grep -c 'received signal')" -ge 2 ]
}

mend() {
  edit_manifest "s/$ADDRESS:2381/127.0.0.1:2381/"
}

undo() {
  stop_etcd
  mend
  edit_manifest '/startupProbe/,$ { s/Threshold: 2$/&4/; s/periodSeconds: 1$/&0/ }'
  start_etcd
}

is_cured() {
  grep -E '(127.0.0.1|0.0.0.0):2381' "$MANIFEST" || ! grep 'host: 127.0.0.1' "$MANIFEST"
}
