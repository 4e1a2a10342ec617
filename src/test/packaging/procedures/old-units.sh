# shellcheck shell=bash
# The unit files of earlier releases still start, reload and stop the node.

configure
on web1 install -d -o www-data /run/indexer-coordinator # the first unit predates the local socket
on web1 ln -s /usr/bin/indexer-coordinator /usr/local/bin/
for release in 54bbb14 51e1fd7 0f7ecdf 27bf61d7 aca70610 fe605821 29ed665c 540bae4c a90a12a2 cd60c2c9 ac0e0866 \
  9f80b0a9; do
  git -C "$PROJECT" show "$release:conf/indexer-coordinator.service" \
    >"$WORK/web1/etc/systemd/system/indexer-coordinator.service"
  on web1 systemctl daemon-reload
  unit web1 start
  eventually is_ready web1
  coordinator web1 trigger -q --wait quick
  [ "$(unit web1 show --value --property=CanReload)" = no ] || unit web1 reload
  unit web1 stop
  prints success unit web1 show --value --property=Result
done
journal web1 --priority=warning
on web1 rm /usr/local/bin/indexer-coordinator
