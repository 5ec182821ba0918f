# shellcheck shell=bash disable=SC2034,SC2154 # sourced after site.sh, and used by other scripts
# The platform kubeadm: control-plane nodes with etcd as a static pod, which always has TLS.

name_prefix='cp'
platform_settings=(kubernetes cluster)

provide_parts() {
  kubernetes=$(kubernetes_part)
  layers=("$(crictl_part)/usr" "$kubernetes/usr" "${layers[@]}")
  cluster=
  [ -z "${blank:-}" ] || return 0
  # kubeadm's certificates last a year, so a cluster is used only in the month that it was built.
  local month
  month=$(date +%Y-%m)
  find "$store/hosts" -maxdepth 1 -name 'kubeadm-*' ! -name "*-$month-*" -mtime +1 \
    -exec rm -rf --one-file-system {} +
  cluster=$(part "kubeadm-$members-$etcd-$month" \
    build-{debian,system,image,etcd-image,kubernetes,kubeadm-cluster})
  provide "$cluster" build-kubeadm-cluster "$members" "$etcd"
}

configure_site() {
  true
}

first_files() {
  if [ -n "$blank" ]; then echo "$system/root"; else echo "$cluster/$1"; fi
}

configure_host() {
  sed -i "s|PAUSE_IMAGE|$(grep /pause: "$kubernetes/image-names")|" "$2/etc/containerd/config.toml"
  ln -sf /lib/systemd/system/kubelet.service "$2/etc/systemd/system/multi-user.target.wants/"
  # In place of a load balancer, the name leads to the node's own API server and then to the others.
  awk 'BEGIN { print "127.0.0.1 k8s-api" } { print $2, "k8s-api" }' "$dir/hosts" >>"$2/etc/hosts"
  [ -n "$blank" ] || mv "$2"/etc/kubernetes/manifests/*.yaml "$2/etc/kubernetes/"
}

answers() {
  on "$2" curl -fsk --max-time 3 "$1" >/dev/null 2>&1 </dev/null
}

# The pods start one after the other. All at once they starve etcd of processor time, and two etcds
# that start together wait 7 s for each other's answer. Either shows as a slow network for minutes.
start_member() {
  local release='cd /etc/kubernetes && mv -t manifests' previous=$name_prefix$((${1: -1} - 1))
  [ "$1" = cp1 ] || wait_until 180 answers http://127.0.0.1:2381/metrics "$previous" || return 1
  on "$1" "$release etcd.yaml" </dev/null &&
    wait_until 180 answers http://127.0.0.1:2381/health "$1" &&
    on "$1" "$release kube-apiserver.yaml" </dev/null &&
    wait_until 180 is_healthy "$1" &&
    on "$1" "$release kube-controller-manager.yaml kube-scheduler.yaml" </dev/null
}

is_healthy() {
  answers http://127.0.0.1:2381/health "$1" && answers https://127.0.0.1:6443/readyz "$1"
}
