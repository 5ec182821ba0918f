# shellcheck shell=bash
# The storage has changed some bytes of a WAL record, which shows at the next start.
#: platforms = ["systemd", "containers", "kubeadm"]
#: members = [3, 5]
#: codes = ["wal.corrupt", "recovery.replace"]
#: hurts_clients = true
#: data = "lost"
#: combines = true

# The damage lies in a known value. In a record's length it could pass for a torn write, which etcd
# repairs.
inject() {
  local files offset
  retry ctl put /app/release "build-$SINCE"
  retry put_bytes /app/notes 4000
  stop_etcd
  files=("$DATA_DIR"/member/wal/*.wal)
  offset=$(grep -abo -m 1 "build-$SINCE" "${files[-1]}" | cut -d : -f 1)
  printf '\235\212\226' | dd of="${files[-1]}" bs=1 seek="$offset" conv=notrunc status=none
  start_etcd
}

has_struck() {
  etcd_log | grep 'crc mismatch'
}

undo() {
  join_anew
}
