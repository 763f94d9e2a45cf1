#!/bin/sh
# Gives the server its certificates as they are now. It reads them again when they have changed.
set -eu

etc=${DESTDIR:-}/etc/meridian
certs=$etc/certs
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$etc/fetch-certificates"

mkdir -p "$certs"
for file in *; do
  install -o meridian -m 600 "$file" "$certs/.$file"
  mv "$certs/.$file" "$certs/$file"
done

# Unusable certificates are a configuration error (78), after which systemd does not restart the server.
if systemctl is-failed --quiet meridian && [ "$(systemctl show --property ExecMainStatus --value meridian)" = 78 ]; then
  systemctl start --no-block meridian
fi
