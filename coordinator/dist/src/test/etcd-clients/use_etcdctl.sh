#!/usr/bin/env bash
# Runs etcdctl's commands at the given URLs. The output has no revisions or IDs, so that it is the same for every server.
set -euo pipefail
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=$1 ETCDCTL_COMMAND_TIMEOUT=30s ETCDCTL_DIAL_TIMEOUT=30s

field() { sed -n "s/^\"$1\" : //p" | sed -n 1p; }

refused() { # text, arguments
  local output
  if output=$(etcdctl "${@:2}" 2>&1); then
    return 1
  fi
  grep -oF "$1" <<<"$output" | sort -u
}

first_lines() { # count, arguments of a command that does not end
  local output
  exec {output}< <(exec etcdctl "${@:2}")
  head -n "$1" <&"$output"
  kill $! || true
}

first=$(etcdctl put j/a 1 -w fields | field Revision)
etcdctl put j/a 2 --prev-kv
etcdctl put j/c 3
etcdctl put z 4
etcdctl get j/a --rev "$first"
etcdctl get j/ --prefix --order DESCEND --sort-by MODIFY
etcdctl get j/b --from-key --keys-only
etcdctl get '' --prefix --limit 1 -w fields | grep -E '^"(Key|Version|More|Count)"'
printf '%s\n' 'value("j/a") = "2"' '' 'put j/b 5' 'get j/b' '' 'del j/a' '' | etcdctl txn
printf '%s\n' 'version("j/a") > "2"' '' 'put j/b 6' '' 'del j/a' '' | etcdctl txn
first_lines 11 watch j/ --prefix --rev "$first" --prev-kv

lease=$(etcdctl lease grant 600 | cut -d' ' -f2)
etcdctl put j/leased 7 --lease "$lease"
etcdctl lease keep-alive --once "$lease" | sed "s/$lease//"
etcdctl lease timetolive "$lease" --keys | sed "s/$lease//; s/remaining([0-9]*s)//"
etcdctl lease list | grep -c "$lease"
etcdctl lease revoke "$lease" | sed "s/$lease//"
etcdctl get j/leased
refused 'etcdserver: requested lease not found' put j/leased 8 --lease "$lease"

revision=$(etcdctl put j/brief 9 --lease "$(etcdctl lease grant 5 | cut -d' ' -f2)" -w fields | field Revision)
first_lines 2 watch j/brief --rev $((revision + 1))

etcdctl lock mutex echo locked
first_lines 2 elect election proposal | sed 's,/.*,,'

etcdctl del j/ --prefix --prev-kv
revision=$(etcdctl put z 10 -w fields | field Revision)
etcdctl compaction "$revision" | sed "s/$revision//"
refused 'etcdserver: mvcc: required revision has been compacted' get j/a --rev "$first"
refused 'etcdserver: mvcc: required revision is a future revision' get z --rev $((1 << 60))

etcdctl endpoint health 2>&1 | grep -o 'is healthy' | sort -u
etcdctl endpoint status >/dev/null
etcdctl member list | grep -o started | sort -u
etcdctl alarm list
etcdctl defrag >/dev/null
