#!/usr/bin/env bash
# usage: run.sh [PROCEDURE...]
# The part of scripts/test-packages that runs on the private network.
#
# A procedure is a file in procedures/ that uses the functions in steps.sh. It fails if a command fails or if it prints
# anything. It starts with stopped nodes and empty stores, in an empty directory that both servers see as /shared.
set -euo pipefail
tests=$PROJECT/src/test/packaging
# shellcheck source=/dev/null
. "$tests/steps.sh"
# shellcheck source=/dev/null
. "$tests/site.sh"

report_command() {
  local frame=0
  echo "Failed: $BASH_COMMAND"
  while caller "$frame"; do frame=$((frame + 1)); done
} >&2

run_procedure() {
  set -E
  trap report_command ERR
  reset_site
  cd "$WORK/shared"
  # shellcheck source=/dev/null
  . "$tests/procedures/$1.sh"
}

[ $# -gt 0 ] || set -- "$tests"/procedures/*.sh
trap 'tail -n 20 "$WORK"/logs/*' EXIT
start_site
trap - EXIT

for procedure; do
  name=$(basename "$procedure" .sh)
  started=$SECONDS
  # In the background, because Bash ignores "set -e" inside a condition.
  run_procedure "$name" >"$WORK/output" 2>&1 &
  if ! wait $! || [ -s "$WORK/output" ]; then
    for server in web1 web2; do
      on "$server" journalctl --no-pager --lines=40
    done
    echo "FAILED: $name, with this output:"
    cat "$WORK/output"
    exit 1
  fi
  echo "ok $name ($((SECONDS - started))s)"
done
