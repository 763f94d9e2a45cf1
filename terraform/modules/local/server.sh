#!/usr/bin/env bash
# What the module has done on this machine: server.sh ACTION WITH_WHAT
set -euo pipefail

LEAVES_SECONDS=10 # a server lets others lead before it ends
COPY_SECONDS=300  # until a replacement has its replicas
READY_SECONDS=60  # twice; no transaction may take longer

fail() {
  echo "meridian: $1" >&2
  exit 1
}

# A server listens to such variables too, and here only its files shall count.
for variable in "${!MERIDIAN_@}"; do
  case $variable in
    MERIDIAN_JAVA_*) ;;
    *) unset "$variable" ;;
  esac
done

# All servers share this machine. On few processors their optimizing compilers would take most of it.
FEW_PROCESSORS=4

# ---- The cluster's folder ------------------------------------------------------------------------

# Whether it was made for this cluster of this Terraform state.
is_ours() {
  [ "$(cat "$1/owner" 2>/dev/null)" = "$OWNER" ]
}

# Makes the folder with the files of all nodes, and has the server read those of the first.
prepare() {
  command -v ps >/dev/null || fail "needs the command ps: install procps"
  [ -x "$MERIDIAN" ] || fail "there is no program $MERIDIAN: set the variable meridian to its path"
  if ! is_ours "$1"; then
    [ -d "$(dirname "$1")" ] || fail "there is no directory $(dirname "$1"): create it, or choose another"
    [ -z "$(ls -A "$1" 2>/dev/null)" ] || fail "the directory $1 is not empty: name another one, or remove it"
    mkdir -p "$1"
    echo "$OWNER" >"$1/owner"
  fi
  local node file
  for node in $NODES; do
    file=FILE_$node
    write_files "$1/$node" "${!file}"
  done
  [ "$TLS" = false ] || CLIENT=root NAMES='' USERS='' bash "$(dirname "$0")/../certificates/make.sh" "$1/certs"
  cd "$1/${NODES%% *}"
  local complaint code=0
  complaint=$(server --print-config 2>&1 >/dev/null) || code=$?
  [ $code = 0 ] && return
  echo "$complaint" >&2
  case $complaint in
    *"distances are known"*) echo "meridian: use these names, or set delays = false in the module" >&2 ;;
  esac
  exit $code
}

# Stops what still runs, and removes what was made here. Somebody else's files stay.
remove() {
  is_ours "$1" || return 0
  local node
  for node in "$1"/n[0-9]*; do
    stop "$node"
    rm -rf "$node"
  done
  rm -rf "$1/certs"
  rm "$1/owner"
  rmdir "$1" || echo "meridian: left the directory $1, which has other files" >&2
}

# ---- A node's folder -----------------------------------------------------------------------------

write_files() { # folder, the node's own file
  mkdir -p "$1"
  printf %s "$CLUSTER_FILE" >"$1/cluster.yaml"
  printf %s "$2" >"$1/node.yaml"
  ln -sfn ../certs "$1/certs" # if there are some
  if grep -q '^storage-key-file: ' "$1/node.yaml" && [ ! -e "$1/data" ]; then
    mkdir -p "$1/../certs"
    bash "$(dirname "$0")/../certificates/secret.sh" "$1/certs/storage${1##*/n}.secret"
  fi
}

# The server whose folder this is.
server() {
  local delays=()
  [ "$DELAYS" = false ] || delays=(--delays)
  local options=${MERIDIAN_JAVA_OPTS:-}
  # Not for --print-config: with no options the launcher makes its cache for quick starts then.
  if [ $# = 0 ] && [ "$(getconf _NPROCESSORS_ONLN)" -le $FEW_PROCESSORS ]; then
    options=${options:--XX:TieredStopAtLevel=1}
  fi
  MERIDIAN_JAVA_HEAP=${MERIDIAN_JAVA_HEAP:-512m} MERIDIAN_JAVA_OPTS=$options "$MERIDIAN" server --config "$PWD/node.yaml" --data data "${delays[@]}" "$@"
}

# Runs the server, and again when it was killed or has crashed. One that was told to stop, or that cannot
# work as it was configured, stays where it is.
run() {
  cd "$1"
  local code
  while true; do
    code=0
    server || code=$?
    case $code in
      0 | 64 | 69 | 73 | 74 | 78) exit "$code" ;;
    esac
    echo "meridian: the server exited with $code and is being restarted"
    sleep 1
  done
}

# The node's process groups. They are found by what they were called with, since numbers are used again
# and files get lost.
groups_of() {
  LC_ALL=C.UTF-8 ps -A -ww -o pgid= -o args= | NODE=$1 LC_ALL=C awk '
    function ends_with(text) { return substr($0, length($0) - length(text) + 1) == text }
    ends_with("server.sh run " ENVIRON["NODE"]) || index($0, "--config " ENVIRON["NODE"] "/node.yaml ") { print $1 }'
}

signal() { # its name, node
  local group
  for group in $(groups_of "$2" | sort -u); do
    kill "-$1" -- "-$group" 2>/dev/null || true # it may have ended meanwhile
  done
}

start() {
  [[ ! -e $1/retired && $REPLACED = false ]] || return 0
  local gateway=gateway${1##*/n}
  if grep -q '^gateway-tls: ' "$1/node.yaml" && [ ! -e "$1/certs/$gateway.crt" ]; then
    "$MERIDIAN" cert gateway --in "$1/certs" "$gateway"
  fi
  stop "$1" # what an interrupted apply may have left
  set -m    # a process group of its own, which no Ctrl-C at the terminal reaches
  bash "$0" run "$1" </dev/null >"$1/log" 2>&1 &
  until grep -q ' listens on ' "$1/log"; do
    if ! kill -0 $! 2>/dev/null; then
      cat "$1/log" >&2
      exit 1
    fi
    sleep 0.2
  done
  ! grep -qE '^(postgres|http|etcd): ' "$1/node.yaml" || await_gateway "$1"
}

# A node stays healthy when its gateway cannot start.
await_gateway() {
  local end=$((SECONDS + READY_SECONDS))
  until grep -q 'gateway listens on ' "$1/log"; do
    [ $SECONDS -lt $end ] || fail "the gateway of ${1##*/} did not start: $(tail -n 5 "$1/log")"
    sleep 0.2
  done
}

# Starts a node that the cluster did not begin with. The first servers let it in once they have met.
join_cluster() {
  write_files "$1" "$NODE_FILE"
  local id=${1##*/n} said end=$((SECONDS + READY_SECONDS))
  if [ "$TLS" = true ] && [ ! -e "$1/certs/node$id.crt" ]; then
    "$MERIDIAN" cert node --in "$1/certs" --node "$id" --region "$REGION" "node$id"
  fi
  ! grep -q '^replaces: ' "$1/node.yaml" || stop_predecessors "$1"
  until said=$(bash "$0" start "$1" 2>&1); do
    [[ $said == *"does not let this server join"* && $said != *"is taken"* && $SECONDS -lt $end ]] || fail "$said"
    sleep 1
  done
}

# Earlier servers of a machine have the same ports. Their data stays in their folders.
stop_predecessors() {
  local other health
  health=$(grep '^health: ' "$1/node.yaml")
  for other in "${1%/*}"/n[0-9]*; do
    if [ "$other" != "$1" ] && grep -qxF "$health" "$other/node.yaml"; then
      stop "$other"
    fi
  done
}

stop() {
  signal TERM "$1"
  local end=$((SECONDS + LEAVES_SECONDS))
  while [ -n "$(groups_of "$1")" ]; do
    [ $SECONDS -lt $end ] || signal KILL "$1"
    sleep 0.1
  done
}

# ---- The cluster ---------------------------------------------------------------------------------

# Until the cluster has users, commands need its certificates and its health token.
use_certificates() {
  if [ -n "$ROOT" ]; then
    MERIDIAN_HEALTH_TOKEN=$(cat "${ROOT%/*}/health.token")
    export MERIDIAN_TLS=$ROOT MERIDIAN_HEALTH_TOKEN
  fi
}

create_cluster() { # a health address
  use_certificates
  "$MERIDIAN" init --at "$1"
}

become_root() {
  use_certificates
  if [ -n "$ROOT" ]; then
    MERIDIAN_PASSWORD=$(cat "$ROOT.password")
    export MERIDIAN_USER=root MERIDIAN_PASSWORD
  fi
}

# Waits until every shard answers. With certificates there are users from then on, first ROOT.
ready() {
  [ -z "$ROOT" ] || add_administrator
  become_root
  local look=("$MERIDIAN" shell --connect "$1" --timeout $READY_SECONDS -e 'scan limit 1')
  "${look[@]}" >/dev/null 2>&1 || "${look[@]}" >/dev/null
  await_replacements
  await_health
}

# The cluster retires a replaced server when its successor has all its replicas.
await_replacements() {
  local node nodes end=$((SECONDS + COPY_SECONDS))
  for node in $REPLACED; do
    until nodes=$("$MERIDIAN" admin nodes --at "$HEALTH" 2>&1) && grep -qE "^ *$node .*retired" <<<"$nodes"; do
      [ $SECONDS -lt $end ] || fail "$node is still being replaced; apply again to keep waiting: $nodes"
      sleep 2
    done
  done
}

# So that the next apply of a rolling upgrade finds a cluster that can spare a node. One that the operator has
# stopped refuses the connection, and is not waited for.
await_health() {
  command -v curl >/dev/null || return 0
  local url code end=$((SECONDS + READY_SECONDS)) http_error=22
  for url in $URLS; do
    while true; do
      code=0
      curl -sf --noproxy '*' --max-time 10 ${ROOT:+--cacert "${ROOT%/*}/ca.crt"} -o /dev/null "$url" || code=$?
      [ $code = $http_error ] || break
      [ $SECONDS -lt $end ] || fail "$url does not report a healthy node: see its answer"
      sleep 0.5
    done
  done
}

add_administrator() {
  local said end=$((SECONDS + READY_SECONDS))
  use_certificates
  bash "$(dirname "$0")/../certificates/secret.sh" "$ROOT.password"
  until said=$("$MERIDIAN" init-users --if-absent --password-file "$ROOT.password" --at "$HEALTH" 2>&1); do
    [ $SECONDS -lt $end ] || fail "$said"
    sleep 1
  done
}

# The cluster refuses to drain a node that it cannot do without, and the node then runs on.
retire() {
  become_root
  local node
  for node in $NODES; do
    if [ ! -e "$1/$node/retired" ]; then
      "$MERIDIAN" admin drain "$node" --at "$HEALTH"
      "$MERIDIAN" admin retire "$node" --at "$HEALTH"
      touch "$1/$node/retired"
    fi
    stop "$1/$node"
  done
}

"$1" "$2"
