# shellcheck shell=bash
# A member of the operators' group reads a job's output without Redis, which takes the node's generated token.

purge_package web1
configure
cat >"$WORK/web1$CONFIGURATION" <<'YAML'
redis: { topology: none }
mysql: { uri: "mysql://coordinator:db-secret@db.example.com/shop" }
door: { socket: /run/indexer-coordinator/door }
jobs:
  greet: { command: echo Hello from the job, directory: /shared }
YAML
unit web1 start

member() {
  on web1 setpriv --reuid=10002 --regid=10002 --groups=indexer-coordinator env HOME=/nonexistent indexer-coordinator "$@"
}

prints '660 indexer-coordinator\n640 indexer-coordinator' on web1 stat -c '%a %G' /run/indexer-coordinator/door{,-token}
member trigger --wait greet --quiet
mentions 'Hello from the job' member logs --full greet
mentions 'greet.*paused' member pause greet

# Without the group, the node withdraws the token.
on web1 chgrp www-data "$CONFIGURATION"
unit web1 restart
exits 1 on web1 test -e /run/indexer-coordinator/door-token

# The manual's steps opt in to the operators' group.
on web1 bash -ec "$(grep -B1 -A1 -h '^sudo chgrp' "$PROJECT/docs/reference/installation.md")"
prints '660 indexer-coordinator\n640 indexer-coordinator' on web1 stat -c '%a %G' /run/indexer-coordinator/door{,-token}
