#!/bin/sh
# Gives the server its certificates and secrets as they are now. It reads certificates again when they have changed.
set -eu

etc=${DESTDIR:-}/etc/meridian
certs=$etc/certs
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$etc/fetch-certificates"

# Data is lost with its key. A file of keys may gain and lose lines, but must keep one that is in use here.
for file in *.secret; do
  if [ -e "$certs/$file" ] && ! grep -x '[0-9a-fA-F]\{64\}' "$certs/$file" | grep -qxFf - "$file"; then
    echo "meridian: the new $file has none of this machine's keys: put $certs/$file back into the directory of certificates" >&2
    exit 1
  fi
done

mkdir -p "$certs"
for file in *; do
  install -o meridian -m 600 "$file" "$certs/.$file"
  mv "$certs/.$file" "$certs/$file"
done

# Unusable certificates are a configuration error (78), after which systemd does not restart the server.
if systemctl is-failed --quiet meridian && [ "$(systemctl show --property ExecMainStatus --value meridian)" = 78 ]; then
  systemctl start --no-block meridian
fi
