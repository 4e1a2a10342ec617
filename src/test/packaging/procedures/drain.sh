# shellcheck shell=bash
# With stop.wait, a stopping node finishes its job, even after TimeoutStopSec, and leaves new work to the other node.

configure
override_unit web1 TimeoutStopSec=8s
start_long_job
configure 'stop: { wait: 1h }'
since=$(date +%s)
unit web1 reload
eventually mentions 'configuration reloaded' journal web1 --since="@$since"

unit web1 stop --no-block
on web1 systemd-run --quiet --on-active=10s --timer-property=AccuracySec=100ms touch /shared/past-timeout
eventually mentions ' 503 ' exits 1 is_ready web1
coordinator web1 trigger -q quick
eventually prints web2 cat quick
eventually test -e past-timeout
prints deactivating exits 3 unit web1 is-active

finish_long_job
eventually prints inactive exits 3 unit web1 is-active
prints web1 cat long
journal web1 --priority=warning
