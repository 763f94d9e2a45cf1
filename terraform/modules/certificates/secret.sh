#!/usr/bin/env bash
# Writes 256 random bits in hexadecimal to a private file, unless that exists: secret.sh FILE
set -euo pipefail

umask 077
if [ ! -e "$1" ]; then
  od -An -v -N 32 -t x1 /dev/urandom | tr -d ' \n' >"$1.new"
  echo >>"$1.new"
  mv "$1.new" "$1"
fi
