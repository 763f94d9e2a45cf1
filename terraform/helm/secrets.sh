#!/usr/bin/env bash
# Creates the certificates, keys and passwords that a release of the chart lacks, and prints its Secrets.
set -euo pipefail

if [ $# -lt 4 ]; then
  cat >&2 <<'TEXT'
Usage: secrets.sh DIRECTORY NAMESPACE RELEASE ZONE... | kubectl apply -f -

Files in DIRECTORY are kept. Each USER.password there becomes a password for the chart.

GATEWAY_HOSTS   further names for the gateways' certificate, comma-separated
CLUSTER_DOMAIN  the chart's clusterDomain (default: cluster.local)
MERIDIAN        the executable (default: this release's)
TEXT
  exit 64
fi

directory=$1 namespace=$2 release=$3
shift 3
meridian=${MERIDIAN:-$(dirname "$0")/../../meridian}
domain=$namespace.svc.${CLUSTER_DOMAIN:-cluster.local}

fail() {
  echo "meridian: $1" >&2
  exit 64
}

issue() { # holder, arguments of `meridian cert`
  [ -e "$directory/$1.crt" ] || "$meridian" cert "${@:2}" --in "$directory" >&2
}

begin_secret() { # the suffix of its name
  printf -- '---\napiVersion: v1\nkind: Secret\nmetadata: {name: "%s", namespace: "%s"}\ndata:\n' "$release-$1" "$namespace"
}

entry() { # key; the value is on standard input
  printf '  "%s": "%s"\n' "$1" "$(base64 | tr -d '\n')"
}

generate() { # file
  bash "$(dirname "$0")/../modules/certificates/secret.sh" "$directory/$1"
}

print_secrets() { # zones
  local holder file zone
  for holder in client gateway "${@/#/server-}"; do
    begin_secret "tls-$holder"
    entry ca.crt <"$directory/ca.crt"
    entry tls.crt <"$directory/$holder.crt"
    entry tls.key <"$directory/$holder.key"
    [ ! -e "$directory/ca.crl" ] || entry ca.crl <"$directory/ca.crl"
  done
  begin_secret passwords
  for file in "$directory"/*.password; do
    head -n 1 "$file" | tr -d '\r\n' | entry "$(basename "$file" .password)"
  done
  begin_secret health
  entry server <"$directory/server.token"
  entry gateway <"$directory/gateway.token"
  begin_secret init
  tr -d '\r\n' <"$directory/init-until" | entry until
  begin_secret backup-key
  entry key <"$directory/backup.secret"
  begin_secret storage-keys
  for zone; do
    entry "$zone" <"$directory/storage-$zone.secret"
  done
}

for name in "$namespace" "$release" "$@"; do
  [[ $name =~ ^[a-z0-9][a-z0-9-]*$ ]] || fail "'$name' is not a name: expected lowercase letters, digits and '-'"
done

# `cert ca` takes the cluster's name from a cluster file. This one also records what the directory belongs to.
owner="cluster: \"$release\"
nodes: [{id: 1, region: any, host: $release.$domain, port: 7101}]
shards: {spread: 1, replicas: 1}"
if [ -e "$directory/ca.crt" ] && [ "$(cat "$directory/release.yaml" 2>/dev/null)" != "$owner" ]; then
  fail "$directory has certificates that are not for $release.$domain: check the arguments, or name a new directory"
fi
mkdir -p "$directory"
echo "$owner" >"$directory/release.yaml"

# Only a new directory permits a new cluster, and only for a day. Later, empty volumes mean that data is lost.
if [ ! -e "$directory/init-until" ]; then
  [ -e "$directory/ca.crt" ] && seconds=0 || seconds=$(($(date +%s) + 86400))
  # BSD's date has -r instead of -d.
  { date -u -d "@$seconds" +%FT%TZ 2>/dev/null || date -u -r "$seconds" +%FT%TZ; } >"$directory/init-until"
fi

issue ca ca --cluster "$directory/release.yaml"
issue client client client
issue gateway gateway gateway --host "$release-gateway,$release-gateway.$domain${GATEWAY_HOSTS:+,$GATEWAY_HOSTS}"
for zone; do
  issue "server-$zone" node "server-$zone" --region "$zone" --host "$release,$release.$domain,*.$release-servers.$domain"
  generate "storage-$zone.secret"
done
for file in root.password server.token gateway.token backup.secret; do
  generate "$file"
done

# All or nothing, because kubectl would apply a Secret that lacks a file.
secrets=$(set -e; print_secrets "$@")
echo "$secrets"
