#!/usr/bin/env bash
# Runs the pods of the Kubernetes example as processes, and takes one's volume away: lost-volume.sh FOLDER MANIFEST
# They have the manifest's settings, except for their addresses and paths.
set -euxo pipefail

meridian=$(cd "$(dirname "$0")/../../.." && pwd)/meridian
manifest=$(realpath "$2")
mkdir "$1"
cd "$1"
export MERIDIAN_JAVA_HEAP=256m MERIDIAN_JAVA_OPTS=-XX:TieredStopAtLevel=1

sed -n '/^  "cluster.yaml": |/,/^"kind"/{ s/^    //p }' "$manifest" |
  sed -E 's/"meridian-([0-9])\.[^"]*"(.*)7101/"127.0.0.1"\2750\1/' >cluster.yaml
mapfile -t environment < <(sed -n '/"name": "MERIDIAN_/{ N; s/.*"name": "\([^"]*\)"\n *"value": "\(.*\)"/\1=\2/p }' "$manifest")
# The pods listen on every address, which is safe only where there is no other than loopback.
[ -n "${ALONE:-}" ] || environment=("${environment[@]/0.0.0.0/127.0.0.1}")

pods=()
trap 'kill "${pods[@]}" 2>/dev/null || true; wait; tail -n 8 ./*.log' EXIT

start() { # the pod's index
  local own=("${environment[@]/:7101/:750$1}")
  env "${own[@]/:8101/:850$1}" MERIDIAN_NODE="$1" MERIDIAN_CLUSTER=cluster.yaml MERIDIAN_DATA="volume-$1" \
    "$meridian" server >>"$1.log" 2>&1 &
  pods[$1]=$!
}

stop() {
  kill -KILL "${pods[$1]}"
  wait "${pods[$1]}" || true
  unset "pods[$1]"
}

eventually() {
  local end=$((SECONDS + 120))
  until "$@"; do
    kill -0 "${pods[@]}"
    [ $SECONDS -lt $end ]
    sleep 2
  done
}

is_replaced() {
  "$meridian" admin nodes --at 127.0.0.1:8501 | grep -E '^ *n3 .*retired'
}

for pod in 1 2 3; do
  start $pod
done
eventually "$meridian" shell --connect 127.0.0.1:7501 -e 'put colour green'
# After any change of the cluster, an empty disk cannot return under its old number.
eventually "$meridian" admin auto --replace-after 30m --at 127.0.0.1:8501

stop 3
rm -r volume-3
start 3
eventually is_replaced

# The pod restarts with the same settings, and is now part of every majority.
stop 3
start 3
stop 1
eventually "$meridian" shell --connect 127.0.0.1:7503 -e 'get colour' >answer
grep green answer
