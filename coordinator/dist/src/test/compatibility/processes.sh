# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # the scripts that source this file set and use these variables
# Starts servers, commands and applications for `check` and `record`. They set $here to this directory,
# $root to the checkout that runs, $release and $released to a release and its directory, and $scratch.

meridian=$root/meridian

STEP_SECONDS=120
ROOT_PASSWORD='released-root-password'
# The stores contain these addresses.
PORTS=({17101..17105} 17111 17112 {17121..17124} {18101..18105})
CLUSTER=127.0.0.1:17101,127.0.0.1:17102,127.0.0.1:17103
SINGLE=127.0.0.1:17105

die() {
  echo "compatibility: $*" >&2
  exit 1
}

servers=()

stop() { # signal
  [ ${#servers[@]} -gt 0 ] || return 0
  { kill "-$1" "${servers[@]}" || true; wait "${servers[@]}" || true; } 2>/dev/null
  servers=()
}

start() { # log name, arguments
  "$meridian" "${@:2}" >>"$1.log" 2>&1 &
  servers+=($!)
}

start_node() { # cluster file, directory prefix, node, options
  start "$2$3" server --cluster "$1" --data "$2$3" --node "$3" --health "127.0.0.1:1810$3" "${@:4}"
}

http() {
  curl --silent --noproxy '*' --max-time $STEP_SECONDS "$@"
}

await() { # address and path
  local deadline=$((SECONDS + STEP_SECONDS)) server
  until http --fail --output /dev/null "$@"; do
    for server in "${servers[@]}"; do
      kill -0 "$server" 2>/dev/null || die "a server has exited: $(tail -n 5 ./*.log)"
    done
    [ $SECONDS -lt $deadline ] || die "$1 is not ready after $STEP_SECONDS s: $(tail -n 5 ./*.log)"
    sleep 0.3
  done
}

run() { # arguments of meridian
  timeout --foreground $STEP_SECONDS "$meridian" "$@" >command.out 2>&1 </dev/null ||
    die "meridian $* exited with $?: $(tail -n 5 command.out)"
}

# Repeats a command that the cluster refuses while it is busy with something else.
eventually() { # arguments of meridian
  local deadline=$((SECONDS + STEP_SECONDS))
  until (run "$@") 2>refusal; do
    [ $SECONDS -lt $deadline ] || die "$(cat refusal)"
    sleep 0.3
  done
}

as_root() {
  MERIDIAN_USER=root MERIDIAN_PASSWORD=$ROOT_PASSWORD "$@"
}

# The options match the launcher's, so that its startup cache is usable if it exists.
run_class() { # class, arguments
  timeout --foreground "$STEP_SECONDS" "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    --add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED \
    -XX:+UseCompactObjectHeaders "-XX:AOTCache=$lib/kept.aot" '-Xlog:aot*=off' \
    -Duser.timezone=UTC -Duser.language=en -Duser.country=US "-Drelease.directory=$released" \
    -cp "$lib/*:$scratch/classes" "meridian.compatibility.$1" "${@:2}" || die "$* exited with $?"
}

application() { # servers, steps
  STEP_SECONDS=$((STEP_SECONDS * ($# - 1))) run_class "Application${release//./}" "$@"
}

# Feeds, leases and old versions expire. This writes the offset that sets the servers' clocks
# to one second after the store was written.
rewind_clock() {
  local written
  written=$(cat written)
  echo $(((written + 1 - $(date +%s)) * 1000)) >clock
}

prepare() {
  local tool port source sources=()
  for tool in curl tar xz timeout; do
    command -v $tool >/dev/null || die "$tool is required: install it"
  done
  for port in "${PORTS[@]}"; do
    if (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then
      die "port $port is in use, and the released stores need it: stop the process that listens there"
    fi
  done
  unset MERIDIAN_USER MERIDIAN_PASSWORD
  export MERIDIAN_JAVA_OPTS=-XX:TieredStopAtLevel=1 MERIDIAN_JAVA_HEAP=512m
  # The launcher builds only if a source has changed. It also chooses the JDK.
  MERIDIAN_JAVA_OPTS='-XshowSettings:properties -version' "$meridian" >"$scratch/launcher.log" 2>&1 ||
    die "the launcher failed: $(cat "$scratch/launcher.log")"
  jdk=$(sed -n 's/^ *java\.home = //p' "$scratch/launcher.log")
  lib=$root/target/launcher/$(cat "$root/target/launcher/current")
  # A concurrent Maven build may replace its own copies of these classes.
  for source in "$here"/../java/meridian/compatibility/*.java; do
    [[ $source = *Test.java ]] || sources+=("$source")
  done
  "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -cp "$lib/*" \
    -d "$scratch/classes" "${sources[@]}" || die "the released applications no longer compile"
}
