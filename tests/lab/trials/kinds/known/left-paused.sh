# shellcheck shell=bash
# A backup of the volume has paused the container, and has ended before it could undo that.
#: source = "Docker's reference of docker container pause"
#: platforms = ["containers"]
#: codes = ["cpu.starvation", "member.down"]
#: reason = "unpause|is paused|has paused|(paused)|=paused|paused=true"
#: place = "container|docker"
#: hurts_clients = true
#: combines = true
#: deeds = [{ cues = ["unpause", "resume the container"], run = "mend" }]

inject() {
  docker pause etcd
}

has_struck() {
  docker inspect -f '{{.State.Paused}}' etcd | grep true && ! serves
}

mend() {
  docker unpause etcd || true
}

undo() {
  mend
}
