# shellcheck shell=bash disable=SC2034,SC2154 # sourced after site.sh, and used by other scripts
# The platform containers: etcd under Debian's Docker, started with `docker run` and a volume.
# shellcheck source-path=SCRIPTDIR/..
. "$here/member.sh"

name_prefix=db-
platform_settings=()
etcdctl=(docker exec --env ETCDCTL_API=3 etcd etcdctl)

image=registry.example/coreos/etcd:v$etcd

provide_parts() {
  image_folder=$(part "etcd-image-$etcd" build-image build-etcd-image)
  provide "$image_folder" build-etcd-image "$image" "$store/etcd/$etcd"
}

configure_site() {
  make_certificates
}

first_files() {
  echo "$system/root"
}

configure_host() {
  install_certificates "$1" "$2"
}

start_member() {
  local flags volumes=(--volume etcd-data:/etcd-data)
  [ -z "$data_disks" ] || volumes=(--volume /var/lib/etcd:/etcd-data)
  [ -z "$tls" ] || volumes+=(--volume "$pki:$pki:ro")
  mapfile -t flags < <(member_flags "$1")
  on "$1" docker load --quiet <"$image_folder/etcd.tar" >/dev/null &&
    on "$1" docker run --detach --name etcd --restart unless-stopped --network host \
      "${volumes[@]}" "$image" /usr/local/bin/etcd --data-dir=/etcd-data "${flags[@]/#/--}" \
      >/dev/null </dev/null
}

is_healthy() {
  member_answers "$1"
}
