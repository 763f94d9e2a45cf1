#!/usr/bin/env bash
# Runs a machine's creation of its cluster against a real server on loopback, in a new folder: create.sh FOLDER
set -euxo pipefail

terraform=$(cd "$(dirname "$0")/../.." && pwd)
export MERIDIAN=$terraform/../meridian
address=127.0.0.1:7501
mkdir "$1"
cd "$1"
export CLUSTER_FILE='{cluster: shop, nodes: [{id: 1, region: home, host: 127.0.0.1, port: 7501}]}'
CLIENT=client NAMES='' USERS=$'root\nbackup' bash "$terraform/modules/certificates/make.sh" issued

creates() { # folder, the files that the machine gets besides its own
  local -x DESTDIR=$PWD/$1
  local certs=$DESTDIR/etc/meridian/certs data=$DESTDIR/var/lib/meridian
  mkdir -p "$certs" "$data" "$DESTDIR/opt/meridian"
  printf '#!/bin/sh\nexec "%s" "$@"\n' "$MERIDIAN" >"$DESTDIR/opt/meridian/meridian"
  chmod +x "$DESTDIR/opt/meridian/meridian"
  cp -p issued/{ca.crt,node1.crt,node1.key,health.token} "${@:2}" "$certs"
  "$MERIDIAN" server --cluster issued/cluster.yaml --node 1 --data "$data/data" --tls "$certs/node1" \
    --health-token-file "$certs/health.token" >"$1.log" 2>&1 &
  server=$!
  trap 'kill $server' EXIT

  for _ in first repeated-after-a-crash; do
    touch "$data/uncreated"
    sh "$terraform/modules/machine/create.sh" $address node1
    [ -e "$data/created" ]
  done
  "$MERIDIAN" admin user list --at $address --tls issued/root >"$1.users"
  grep root "$1.users"
  if "$MERIDIAN" shell --connect $address --tls issued/client -e 'get a'; then exit 1; fi

  trap - EXIT
  kill $server
  wait $server
}

creates plain
creates with-backups issued/backup.crt issued/backup.key
grep backup with-backups.users
