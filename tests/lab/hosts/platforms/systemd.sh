# shellcheck shell=bash disable=SC2034,SC2154 # sourced after site.sh, and used by other scripts
# The platform systemd: Debian's etcd package, with its unit and /etc/default/etcd.
# README.md says when each function of a platform is called.
# shellcheck source-path=SCRIPTDIR/..
. "$here/member.sh"

name_prefix=db-
platform_settings=(etcd_programs)
etcdctl=(env ETCDCTL_API=3 etcdctl)

provide_parts() {
  etcd_programs=$store/etcd/$etcd
}

configure_site() {
  install "$etcd_programs"/etcd* programs/bin/
  make_certificates
}

first_files() {
  echo "$system/root"
}

configure_host() {
  local flag value
  member_flags "$1" | while IFS='=' read -r flag value; do
    flag=${flag^^}
    echo "ETCD_${flag//-/_}=\"$value\""
  done >>"$2/etc/default/etcd"
  install_certificates "$1" "$2"
  [ -z "$tls" ] || chown --reference "$2/var/lib/etcd" "$2$pki"/{server,peer}.*
}

# The package has enabled the unit.
start_member() {
  true
}

is_healthy() {
  on "$1" systemctl -q is-active etcd </dev/null && member_answers "$1"
}
