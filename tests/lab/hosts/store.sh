# shellcheck shell=bash disable=SC2034,SC2154 # sourced after site.sh, and used by other scripts
# The store, which holds what is built once: where each part lies, and how it gets there.

store=$(realpath -m "${ETCD_TRIAGE_LAB_STORE:-${CARGO_TARGET_DIR:-$here/../../../target}/lab}")
export ETCD_TRIAGE_LAB_STORE=$store

# part NAME FILE...: prints the folder of a part. Its name has a checksum of the files that decide
# what it holds, so that a changed recipe is built anew, and checkouts can share a store.
part() {
  local sum
  sum=$(cd "$here" && find "${@:2}" -type f | LC_ALL=C sort | xargs grep -hvE '^ *#' | sha256sum)
  echo "$store/hosts/$1-${sum:0:8}"
}

debian_part() { part debian build-debian; }
system_part() { part "system-$1" build-debian build-system; }
crictl_part() { part crictl build-crictl; }
kubernetes_part() { part kubernetes build-kubernetes build-image pause.c; }

require_etcd() {
  [ -x "$store/etcd/$etcd/etcd" ] ||
    fail "the store has no etcd $etcd: run tests/lab/etcd-versions $store/etcd $etcd"
}

# provide FOLDER SCRIPT ARGUMENT...: unless FOLDER exists, has SCRIPT build it, once and whole.
provide() (
  local folder=$1 begun=$SECONDS
  [ ! -d "$folder" ] || return 0
  mkdir -p "$store/hosts"
  exec 9>"$folder.lock"
  flock 9
  [ ! -d "$folder" ] || return 0
  rm -rf --one-file-system "$folder.new"
  mkdir "$folder.new"
  if ! "$here/$2" "$folder.new" "${@:3}" >"$folder.log" 2>&1 </dev/null; then
    tail -n 20 "$folder.log" >&2
    fail "$2 failed: see $folder.log"
  fi
  mv -T "$folder.new" "$folder"
  echo "hosts: built ${folder##*/} in $((SECONDS - begun)) s" >&2
)
