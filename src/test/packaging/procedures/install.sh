# shellcheck shell=bash
# The package installs without starting a node, and a purge stops the node and leaves nothing.

purge_package web1
install_package web1
prints inactive exits 3 unit web1 is-active
on web1 find /etc/systemd -name 'indexer-coordinator*'
on web1 systemd-analyze verify indexer-coordinator.service
prints '640 root indexer-coordinator' on web1 stat -c '%a %U %G' "$CONFIGURATION"
on web1 test -s /usr/lib/indexer-coordinator/lib/indexer-coordinator.jsa
on web1 zgrep -q trigger /usr/share/man/man1/indexer-coordinator.1.gz
prints 'complete .*' on web1 bash -c \
  '. /usr/share/bash-completion/completions/indexer-coordinator && complete -p indexer-coordinator'

runtime=$(on web1 /usr/lib/indexer-coordinator/runtime/bin/java --full-version)
prints "\\Q$runtime\\E" on web1 jq -r '.components[] | select(.type == "platform") | .name + " " + .version' \
  /usr/share/doc/indexer-coordinator/indexer-coordinator.cdx.json

configure
unit web1 enable --quiet --now
purge_package web1
exits 1 on web1 pgrep --list-full --uid www-data
on web1 find /etc /lib/ /run /usr /var -name '*indexer-coordinator*'
