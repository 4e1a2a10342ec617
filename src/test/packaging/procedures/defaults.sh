# shellcheck shell=bash
# By default, a restart lets a job finish once, and a crash reports it without repeating it.

MORE_DEFAULTS='' configure 'lock: { ttl: 15s, killGrace: 1s }'
override_unit web1 TimeoutStopSec=8s
start_long_job
pid=$(node_pid web1)

unit web1 restart --no-block
on web1 systemd-run --quiet --on-active=15s --timer-property=AccuracySec=100ms touch /shared/past-timeout
eventually mentions 'waiting for the run to finish.*second signal' journal web1
eventually test -e past-timeout
prints "$pid" node_pid web1
finish_long_job
eventually is_ready web1
prints web1 cat long

rm finish
coordinator web1 trigger -q --id crash long
eventually prints 2 grep -c . long
on "$(tail -n 1 long)" kill -KILL "$(node_pid "$(tail -n 1 long)")"
eventually mentions 'long was interrupted' exits 2 coordinator web2 status --check
prints 2 grep -c . long
