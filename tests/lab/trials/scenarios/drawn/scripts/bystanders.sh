# shellcheck shell=bash
# Programs that are in trouble beside etcd. Two are stand-ins that print the words of Go's runtime
# and libraries, which etcd shares. These functions run on a host, after kinds/on-host.sh.

# install_service NAME DESCRIPTION: makes an enabled service of the script on standard input, and
# waits for its first line.
install_service() {
  { echo '#!/bin/bash' && cat; } >"/usr/local/bin/$1"
  chmod +x "/usr/local/bin/$1"
  cat >"/etc/systemd/system/$1.service" <<UNIT
[Unit]
Description=$2

[Service]
ExecStart=/usr/local/bin/$1
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
UNIT
  systemctl -q enable --now "$1"
  timeout 20 sh -c "until journalctl -qt $1 | grep -q .; do sleep 0.2; done"
}

start_crashing() {
  install_service invoice-worker 'Invoice worker' <<'SCRIPT'
printf '%(%Y/%m/%d %T)T starting invoice-worker 2.4.1\n' -1
sleep 1
cat >&2 <<TRACE
panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x18 pc=0x6f2c41]

goroutine 1 [running]:
main.(*worker).render(0xc000112000, 0x0)
	/src/invoice-worker/render.go:88 +0x41
main.main()
	/src/invoice-worker/main.go:52 +0x1d7
TRACE
exit 2
SCRIPT
}

# A host cannot make a block device, so the spool is a tmpfs. It fills again after each boot.
start_full_disk() {
  mkdir -p /var/spool/exports
  echo 'exports /var/spool/exports tmpfs size=8m,mode=755 0 0' >>/etc/fstab
  mount /var/spool/exports
  install_service order-export 'Export of orders' <<'SCRIPT'
while true; do
  dd if=/dev/zero of="/var/spool/exports/orders-$EPOCHSECONDS.dat" bs=1M count=10 status=none
  sleep 5
done
SCRIPT
}

start_failing_tls() {
  install_service metrics-agent 'Metrics agent' <<'SCRIPT'
log() { printf '%(%Y/%m/%d %T)T %s\n' -1 "$*" >&2; }
while true; do
  log 'push failed: Post "https://metrics.example:8443/api/v1/write": tls: failed to verify' \
    'certificate: x509: certificate signed by unknown authority'
  log "http: TLS handshake error from 10.77.0.40:$((32768 + RANDOM % 28000)): remote error:" \
    'tls: bad certificate'
  sleep 5
done
SCRIPT
}
