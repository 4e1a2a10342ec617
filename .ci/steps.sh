# shellcheck shell=bash
# Runs the steps of .ci/run under time limits, and reports their times.

# shellcheck source=src/build/test-reports.sh
. src/build/test-reports.sh

logs=target/ci
overall_limit=0 # seconds; set by .ci/run
declare -A running=()

# usage: start NAME MINUTES COMMAND…
# Starts a step. Its process group is stopped after MINUTES, or at the overall limit if that comes first.
start() {
  local name=$1 limit=$(($2 * 60)) left=$((overall_limit - SECONDS))
  if [ "$left" -le 0 ]; then
    echo "The overall limit of ${overall_limit}s was reached before the step $name." >&2
    return 1
  fi
  [ "$limit" -le "$left" ] || limit=$left
  echo "== $name (limit ${limit}s, started at ${SECONDS}s)"
  (
    started=$SECONDS code=0
    timeout --verbose --kill-after=2m "$limit" "${@:3}" &
    trap 'kill $!; wait $!' TERM
    wait $! || code=$?
    read -ra stat <"/proc/$BASHPID/stat" # Fields 16 and 17 are the children's CPU time, in centiseconds.
    printf '%6ds  %s (%ds of CPU, exit code %d)\n' \
      $((SECONDS - started)) "$name" $(((stat[15] + stat[16]) / 100)) "$code" >>"$logs/times"
    exit "$code"
  ) &
  running[$name]=$!
}

# usage: finish NAME
# Waits for a step, and returns its exit code.
finish() {
  local code=0
  wait "${running[$1]}" || code=$?
  unset "running[$1]"
  [ ! -e "$logs/$1.log" ] || cat "$logs/$1.log"
  return "$code"
}

# usage: step NAME MINUTES COMMAND…
step() {
  start "$@"
  finish "$1"
}

# usage: background NAME MINUTES COMMAND…
# Starts a step whose output is printed by finish.
background() {
  start "$@" >"$logs/$1.log" 2>&1
}

finish_all() {
  local name
  for name in "${!running[@]}"; do
    finish "$name"
  done
}

stop_steps() {
  local name
  [ "${#running[@]}" = 0 ] || kill "${running[@]}" 2>/dev/null || true
  for name in "${!running[@]}"; do
    finish "$name" || true
  done
}

print_times() {
  echo "== Slowest test classes"
  test_times | awk 'NR <= 20 { printf "%6ds  %s\n", $1, $2 }'
  echo "== Steps"
  cat "$logs/times"
}
