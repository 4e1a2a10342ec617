# shellcheck shell=bash
# After kill -9 of a node, its job is killed and taken over, and systemd restarts the node.

configure 'lock: { ttl: 15s, killGrace: 1s }'
start_long_job
on web1 kill -KILL "$(node_pid web1)"
# The second run would fail at its flock if a process of the first one had survived.
eventually prints 'web1\nweb[12]' cat long
finish_long_job
eventually unit web1 is-active
mentions 'web1 .* taken over' coordinator web1 runs long
