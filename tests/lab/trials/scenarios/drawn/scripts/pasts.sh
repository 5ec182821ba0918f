# shellcheck shell=bash disable=SC2154 # the lab sets the variables
# Maintenance of a member, as etcd's operations guide describes it. These functions run on a host,
# after kinds/on-host.sh.

restart_member() {
  # The kubelet starts a stopped container again, and need not be restarted for that.
  if [ "$PLATFORM" = kubeadm ]; then retry stop_pod_container; else restart_etcd; fi
  retry serves
}

# Before it starts a changed pod, the kubelet waits most of a minute for an API server that lacks its
# etcd. It does not wait for one that has ended.
stop_for_change() {
  if [ "$PLATFORM" = kubeadm ]; then
    systemctl stop kubelet
    crictl ps --name kube-apiserver -q | xargs -r crictl stop --timeout 0 || true
  fi
  stop_etcd
}

discard_member() {
  stop_for_change
  rm -r "${DATA_DIR:?}/member"
}

# listed_column NAME COLUMN: prints a value from the member list.
listed_column() {
  ctl member list | awk -F ', ' -v name="$1" -v column="$2" '$3 == name { print $column }' | grep .
}

# add_again NAME: removes another member and adds it. Prints the new member's initial cluster.
add_again() {
  local id url
  retry serves
  id=$(listed_column "$1" 1)
  url=$(listed_column "$1" 4)
  # etcd refuses both changes until the remaining members have been connected for 5 s.
  retry ctl member remove "$id" >&2
  retry ctl member add "$1" --peer-urls "$url" >&2
  ctl member list | awk -F ', ' -v name="$1" '{ print ($3 ? $3 : name) "=" $4 }' | paste -sd ,
}

# join_cluster INITIAL_CLUSTER: both settings stay, as they do at most sites.
join_cluster() {
  set_flag initial-cluster "$1"
  set_flag initial-cluster-state existing
  start_etcd
  retry serves
}

# upgrade_member VERSION ARCHIVE: takes the archive of pack-release.
upgrade_member() {
  case $PLATFORM in
    systemd)
      tar -C /usr/bin -xmf "$2"
      restart_etcd
      ;;
    containers)
      IMAGE=$(docker load --quiet --input "$2" | sed 's/^Loaded image: //') recreate_container
      start_etcd
      ;;
    kubeadm)
      ctr -n k8s.io images import "$2"
      stop_for_change
      edit_manifest "s|\(image: .*:\).*|\1$1-0|"
      start_etcd
      ;;
  esac
  rm "$2"
  retry tells_version "\"etcdserver\":\"$1\""
  retry serves
}

tells_version() {
  curl -fs --max-time 3 --cacert "$PKI/ca.crt" --cert "$PKI/peer.crt" --key "$PKI/peer.key" \
    "$SCHEME://$URL_HOST:2379/version" | grep -qF "$1"
}

# The leader raises the cluster's version some seconds after the last member's upgrade.
has_cluster_version() {
  tells_version "\"etcdcluster\":\"${VERSION%.*}."
}
