# shellcheck shell=bash
# After a library update, needrestart does not restart the node.

configure
unit web1 start
pid=$(node_pid web1)
# shellcheck disable=SC2016 # expanded on the server
on web1 sh -ec 'library=$(realpath /usr/lib/*/libz.so.1); cp "$library" /usr/lib/new; mv /usr/lib/new "$library"'
mentions 'being deferred:(\n .*)*\n systemctl restart indexer-coordinator' on web1 needrestart -l -r a
prints "$pid" node_pid web1
