#!/usr/bin/env bash
# Makes the certificates and secrets that a cluster lacks: make.sh FOLDER
set -euo pipefail

EXISTS=73

[ -x "$MERIDIAN" ] || {
  echo "meridian: there is no program $MERIDIAN: set the variable meridian to its path" >&2
  exit 1
}

folder=$1
mkdir -p "$folder"
printf %s "$CLUSTER_FILE" >"$folder/cluster.yaml"

make() {
  local complaint code=0
  complaint=$("$MERIDIAN" cert "$@" --in "$folder" 2>&1 >/dev/null) || code=$?
  [ $code = 0 ] || [ $code = $EXISTS ] || { echo "$complaint" >&2; exit $code; }
}

make ca --cluster "$folder/cluster.yaml"
while read -r name region; do
  [ -z "$name" ] || make node --cluster "$folder/cluster.yaml" --region "$region" --host "$name"
done <<<"$NAMES"
make node --cluster "$folder/cluster.yaml" # where there are no names
while read -r id hosts region; do
  [ -z "$id" ] || make node --node "$id" --region "$region" --host "$hosts" "node$id"
done <<<"${JOINING:-}"
while read -r id hosts; do
  [ -z "$id" ] || make gateway --host "$hosts" "gateway$id"
done <<<"${GATEWAYS:-}"
while read -r user; do
  [ -z "$user" ] || make user "$user"
done <<<"${USERS:-}"
make client "$CLIENT"
for name in health.token ${SECRETS:-}; do
  bash "$(dirname "$0")/secret.sh" "$folder/$name"
done
