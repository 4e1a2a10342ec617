#!/bin/sh
# Plays every program in docs/reference/crontab-lines.md, according to the name by which it is called. Each call writes how
# it was started to a file of its own, /shared/result/calls/PROGRAM.SERVER.RANDOM.
set -eu
program=${0##*/}
record=$(mktemp "/shared/result/calls/$program.$(hostname).XXXXXX")
echo "$program user=$(id -un) home=$HOME directory=$PWD APP_ENV=${APP_ENV:-} arguments=$* input=$(tr '\n' '|')" >"$record"

case $program in
  low-stock | send-report | export-orders | archive | magento) echo "Output of $program: Größe 42" ;;
  backup-database) echo 'A table was skipped.' >&2 ;;
  check-payments) echo 'All payments match.' ;;
  import-catalog | check-catalog)
    # Long enough for the other program to start meanwhile, unless something excludes it.
    flock --nonblock /shared/catalog-in-use sleep 3 || echo "$program overlapped" >>"$record"
    [ "$program" = import-catalog ] || echo '3 products have no price.'
    ;;
  start-thumbnails)
    # Longer than the default of waitForChildren.
    (sleep 7 && echo "$program finished its background work" >>"$record") >/dev/null 2>&1 &
    ;;
  artisan)
    # As a service, the worker keeps running. Under cron it exits, so that the test can wait for cron's children.
    [ -z "${INVOCATION_ID:-}" ] || exec sleep infinity
    ;;
esac
