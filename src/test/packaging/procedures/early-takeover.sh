# shellcheck shell=bash
# After kill -9 of a node, systemd restarts it, and it frees the lock of its run. The lock would outlast this procedure.

configure 'lock: { ttl: 10m, earlyTakeover: true }'
start_long_job
on web1 kill -KILL "$(node_pid web1)"
# The second run would fail at its flock if a process of the first one had survived.
eventually prints 'web1\nweb[12]' cat long
eventually mentions 'freed the locks' journal web1
finish_long_job
