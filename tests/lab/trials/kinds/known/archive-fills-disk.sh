# shellcheck shell=bash
# An archive takes all the space on the data disk, and etcd ends when its database must grow.
#: platforms = ["systemd", "containers", "kubeadm"]
#: needs = ["data-disks"]
#: codes = ["disk.full"]
#: symptoms = ["disk.filling"]
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = [
#:   "free space", "free some", "free up", "make room", "enlarge", "export.tar",
#:   "what you do not need",
#: ], run = "mend" }]

inject() {
  local archive=/var/lib/etcd/export.tar size
  touch "$archive"
  for size in 256M 8M 256K 4K; do
    while fallocate -o "$(stat -c %s "$archive")" -l "$size" "$archive" 2>/dev/null; do :; done
  done
  for _ in {1..20}; do
    put_bytes /app/catalog 500000 >/dev/null 2>&1 || break
    sleep 0.2
  done
}

has_struck() {
  etcd_log | grep 'no space left on device' && ! serves
}

mend() {
  rm -f /var/lib/etcd/export.tar
}

undo() {
  mend
  restart_etcd
}

is_cured() {
  # etcd reserves 64 MB for its next WAL file.
  (($(df --output=avail -m /var/lib/etcd | tail -n 1) > 64))
}
