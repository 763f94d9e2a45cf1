#!/bin/sh
# Makes a node of a new machine: install.sh DEVICE COMMAND...
# DEVICE is the data disk. COMMAND puts meridian.tar.gz and java.tar.gz into the current folder.
# It fails if something is not there yet, and can be run again at any point.
set -eu

device=$1
shift
root=${DESTDIR:-} # for tests
data=$root/var/lib/meridian
etc=$root/etc/meridian

# Whether a disk has neither a file system nor anything else that is known. A new disk may hold noise where it
# is encrypted.
is_blank() {
  found=0
  blkid -p "$1" >/dev/null 2>&1 || found=$?
  [ $found -eq 2 ]
}

mount_disk() { # device, directory
  # blkid would report an unreadable disk as blank.
  head -c 1048576 "$1" >/dev/null 2>&1 || {
    echo "meridian: the disk $1 is not attached yet, or cannot be read" >&2
    exit 1
  }

  # The disk outlives machines. Only a blank one gets a file system.
  if is_blank "$1"; then
    mkfs.ext4 -q "$1"
  fi
  mkdir -p "$2"
  grep -q " $2 " "$root/etc/fstab" || echo "$1 $2 ext4 defaults,nofail 0 2" >>"$root/etc/fstab"
  systemctl daemon-reload
  mountpoint -q "$2" || mount "$2"
  # Clouds enlarge a disk, but not its file system. The server can run without the new space.
  resize2fs "$1" || echo "meridian: could not grow the file system on $1" >&2

  id meridian >/dev/null 2>&1 || useradd --system --home-dir "$data" --shell /usr/sbin/nologin meridian
  # On another machine the user may have had another number.
  chown -R meridian: "$2"
}

mount_disk "$device" "$data"
[ ! -e "$etc/backup-disk" ] || mount_disk "$(cat "$etc/backup-disk")" "$root/var/backups/meridian"
[ ! -e "$etc/certificates.sh" ] || "$etc/certificates.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$@"
mkdir -p "$root/opt/java" "$root/opt/meridian"
tar -xzf java.tar.gz -C "$root/opt/java" --no-same-owner
tar -xzf meridian.tar.gz -C "$root/opt/meridian" --no-same-owner --strip-components 1
"$root/opt/meridian/meridian" --version
"$root/opt/meridian/meridian" quick-start || echo "meridian: the server will start without its cache" >&2

# The server has the machine to itself: half of the memory is its heap, and the other half caches its files.
heap=$(awk '/^MemTotal:/ { print int($2 / 2048) }' "$root/proc/meminfo")
[ -e "$etc/environment" ] || echo "MERIDIAN_JAVA_OPTS=-Xmx${heap}m" >"$etc/environment"

[ ! -e "$etc/certificates.sh" ] || systemctl enable --now meridian-certificates.timer
systemctl enable --now meridian-disk.timer
# Only a disk on which no server has ever run can be the first of a new cluster.
[ ! -e "$etc/create" ] || [ -e "$data/data" ] || [ -e "$data/created" ] || { touch "$data/uncreated" && sync; }
systemctl enable --now meridian
[ ! -e "$etc/create" ] || systemctl enable --now meridian-create
[ ! -e "$etc/backup" ] || systemctl enable --now meridian-backup
sync
touch "$etc/installed"
