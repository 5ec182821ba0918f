# shellcheck shell=bash
# Docker's daemon does not start after an edit of its settings.
#: source = "Docker's Troubleshooting the Docker daemon"
#: platforms = ["containers"]
#: codes = ["config.invalid", "member.down"]
#: reason = "invalid|unable to configure|refuse|fail"
#: place = "/etc/docker/daemon.json"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["daemon.json"], run = "mend" }]
#: edits = [{ cues = [""], from = "},}", to = "}}" }]

inject() {
  echo '{"log-opts": {"max-size": "100m"},}' >/etc/docker/daemon.json
  systemctl restart docker || true
}

has_struck() {
  systemctl is-failed docker && etcd_log | grep -F 'daemon.json'
}

mend() {
  sed -i 's/},}/}}/' /etc/docker/daemon.json
}

undo() {
  mend
  systemctl reset-failed docker docker.socket
  systemctl start docker
  start_etcd
}
