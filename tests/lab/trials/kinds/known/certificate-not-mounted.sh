# shellcheck shell=bash
# A flag names a certificate that the host has, in a folder that the pod does not mount. The source
# has it under Docker.
#: source = "https://github.com/kubernetes/website/issues/19090"
#: platforms = ["kubeadm"]
#: codes = ["config.invalid", "config.permission", "tls.bad-cert"]
#: reason = "/etc/ssl/etcd"
#: place = "/etc/kubernetes/manifests/etcd.yaml"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["peer-cert-file", "mount", "hostpath", "etcd.yaml"], run = "mend" }]
#: edits = [{ cues = ["cert-file", "/etc/ssl/etcd", "peer.crt", "mount", "volume", "path"], from = "=/etc/ssl/etcd/", to = "=/etc/kubernetes/pki/etcd/" }]

inject() {
  stop_etcd
  install -D "$PKI/peer.crt" /etc/ssl/etcd/peer.crt
  set_flag peer-cert-file /etc/ssl/etcd/peer.crt
  start_etcd
}

has_struck() {
  etcd_log | grep -F 'peer.crt: no such file'
}

mend() {
  edit_manifest 's|=/etc/ssl/|=/etc/kubernetes/pki/|'
}

undo() {
  stop_etcd
  mend
  start_etcd
}
