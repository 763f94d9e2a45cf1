#!/bin/sh
# Creates the cluster and its administrators, once in the life of this machine's data disk: create.sh ADDRESS [NODE]
# NODE names the server's certificate, in a cluster with TLS. It can be run again after a failure at any point.
set -eu

NO_PERMISSION=77

root=${DESTDIR:-} # for tests
meridian=$root/opt/meridian/meridian
certs=$root/etc/meridian/certs
data=$root/var/lib/meridian
address=$1

add_administrator() {
  "$meridian" admin user add "$1" --admin --no-password --once --at "$address"
}

[ -e "$data/uncreated" ] || exit 0
if [ $# -gt 1 ]; then
  MERIDIAN_HEALTH_TOKEN=$(cat "$certs/health.token")
  export MERIDIAN_HEALTH_TOKEN MERIDIAN_TLS="$certs/$2"
fi
"$meridian" init --at "$address" --timeout 1h

# Both users log in by certificate, so that no machine ever holds a credential of root.
if [ -e "$certs/backup.crt" ]; then
  MERIDIAN_TLS=$certs/backup
  add_administrator backup
  add_administrator root
elif [ $# -gt 1 ]; then
  # A node's certificate is no login, so it is refused once an earlier attempt has added root.
  add_administrator root || [ $? = $NO_PERMISSION ]
fi

mv "$data/uncreated" "$data/created"
sync
