#!/usr/bin/env bash
# Creates the keys and files of all members, in the layout of modules/local: init.sh FOLDER
set -euo pipefail

if [[ -n $(ls -A "$1" 2>/dev/null) && $(cat "$1/owner" 2>/dev/null) != "$OWNER" ]]; then
  echo "meridian: the directory $1 is not empty: remove it" >&2
  exit 1
fi
mkdir -p "$1/certs"
cd "$1"
echo "$OWNER" >owner
cd certs

node=0
entries=()
for member in $MEMBERS; do
  node=$((node + 1))
  entries+=("$member.entries")
  mkdir -p "../n$node"
  # A repeated run keeps the keys and the data.
  if [ ! -s "$member.entries" ]; then
    "$MERIDIAN" federation init --cluster-name trade --member "$member" --node "$node" \
      --data "../n$node/data" --address "127.0.0.1:$((FIRST_PORT + node - 1))" >"$member.entries"
  fi
  printf '%s\n' "node: $node" "cluster: ../certs/cluster.yaml" "tls: ../certs/$member/node$node" >"../n$node/node.yaml"
done

# The file identifies the federation, so it must never change.
[ -e cluster.yaml ] || cat >cluster.yaml <<END
cluster: trade
shards: {spread: 2}
federation:
  rules: 3
  members:
$(grep -h '{name:' "${entries[@]}")
nodes:
$(grep -h '{id:' "${entries[@]}")
END
