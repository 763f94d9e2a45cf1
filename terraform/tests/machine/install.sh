#!/usr/bin/env bash
# Runs a machine's installation in a new folder, with mocks of the commands that change a system: install.sh FOLDER
set -euxo pipefail

module=$(cd "$(dirname "$0")/../../modules/machine" && pwd)
mkdir "$1"
cd "$1"
export DESTDIR=$PWD/root CALLS=$PWD/calls
disk=$PWD/disk
bucket=$PWD/bucket
etc=$DESTDIR/etc/meridian
mkdir -p mocks "$etc" "$DESTDIR/proc" release/meridian-0 "$bucket"
touch "$DESTDIR/etc/fstab" "$CALLS"
echo 'MemTotal: 8388608 kB' >"$DESTDIR/proc/meminfo"

mock() { # file; its behaviour is on standard input
  {
    cat <<'SH'
#!/bin/sh
echo "${0##*/} $*" >>"$CALLS"
SH
    cat
  } >"$1"
  chmod +x "$1"
}

for command in systemctl mount resize2fs useradd chown sync; do
  mock "mocks/$command" </dev/null
done
mock mocks/id <<<'exit 1'
mock mocks/mountpoint <<<'exit 1'
mock mocks/blkid <<<"grep -q ext4 \"\$2\" || exit 2"
mock mocks/mkfs.ext4 <<<"echo ext4 >\"\$2\""
mock mocks/install <<'SH'
cp "$5" "$6"
SH
mock release/meridian-0/meridian </dev/null
mock "$etc/fetch-certificates" <<<'echo fetched >ca.crl'
cp "$module/certificates.sh" "$etc"
chmod +x "$etc/certificates.sh"

attempt() {
  PATH=$PWD/mocks:$PATH sh "$module/install.sh" "$disk" cp -R "$bucket/." .
}

attempt_fails() {
  if attempt; then exit 1; fi
  [ ! -e "$etc/installed" ]
}

# The disk is not attached: nothing is touched.
attempt_fails
[ ! -s "$CALLS" ]

# The disk is attached, and the bucket is still empty.
touch "$disk"
attempt_fails

tar -czf "$bucket/meridian.tar.gz" -C release meridian-0
tar -czf "$bucket/java.tar.gz" release
attempt
[ -e "$etc/installed" ]
[ "$(grep -c '^mkfs.ext4 ' "$CALLS")" = 1 ]
[ "$(wc -l <"$DESTDIR/etc/fstab")" = 1 ]
grep -A 1 '^mount ' "$CALLS" | grep -xF "resize2fs $disk"
grep -x fetched "$etc/certs/ca.crl"
grep -x 'MERIDIAN_JAVA_OPTS=-Xmx4096m' "$etc/environment"
for unit in meridian meridian-disk.timer meridian-certificates.timer; do
  grep -x "systemctl enable --now $unit" "$CALLS"
done

# Only a machine with the backup service starts it, and formats its disk once.
if grep meridian-backup "$CALLS"; then exit 1; fi
touch "$etc/backup" "$disk-2"
echo "$disk-2" >"$etc/backup-disk"
attempt
attempt
[ "$(grep -c '^mkfs.ext4 ' "$CALLS")" = 2 ]
grep -F "$disk-2 $DESTDIR/var/backups/meridian " "$DESTDIR/etc/fstab"
grep -x 'systemctl enable --now meridian-backup' "$CALLS"

# A machine prepares a new cluster only on a disk that has never had a server.
data=$DESTDIR/var/lib/meridian
if grep meridian-create "$CALLS"; then exit 1; fi
touch "$etc/create"
for earlier in data created; do
  touch "$data/$earlier"
  attempt
  [ ! -e "$data/uncreated" ]
  rm "$data/$earlier"
done
attempt
[ -e "$data/uncreated" ]
grep -x 'systemctl enable --now meridian-create' "$CALLS"

# A fetch takes a rotated key, but never replaces a key by an unrelated one.
fetches_keys() { # a digit for each key
  mock "$etc/fetch-certificates" <<<"printf '%064d\n' $* >storage1.secret"
  PATH=$PWD/mocks:$PATH "$etc/certificates.sh"
}
fetches_keys 1
if fetches_keys 2; then exit 1; fi
grep -x '0*1' "$etc/certs/storage1.secret"
fetches_keys 2 1
fetches_keys 2

# A fetch starts a server that has failed on its configuration, and leaves any other as it is.
fetch_starts_server() { # the unit's state, the server's exit code
  mock mocks/systemctl <<SH
case \$1 in
  is-failed) [ $1 = failed ] ;;
  show) echo $2 ;;
esac
SH
  : >"$CALLS"
  PATH=$PWD/mocks:$PATH "$etc/certificates.sh" || exit 1
  grep -x 'systemctl start --no-block meridian' "$CALLS"
}
fetch_starts_server failed 78
if fetch_starts_server failed 73 || fetch_starts_server inactive 78 || fetch_starts_server active 0; then exit 1; fi

# systemd repeats a failed attempt without limit, also after a reboot, until that file exists.
for line in Restart=on-failure StartLimitIntervalSec=0 WantedBy=multi-user.target 'ConditionPathExists=!/etc/meridian/installed'; do
  grep -xF "$line" "$module/meridian-install.service"
done
