# shellcheck shell=bash
# An upgrade from the last release keeps the configuration, the running job and the history.

purge_package web1
on web1 dpkg --install /previous/last.deb >/dev/null
configure
unit web1 start
eventually is_ready web1
coordinator web1 trigger -q --wait long &
waiting=$!
eventually prints web1 cat long
pid=$(node_pid web1)
permissions() {
  on web1 stat -c '%a %U %G' "$CONFIGURATION" /run/indexer-coordinator/door
}
prints '640 root indexer-coordinator\n660 www-data indexer-coordinator' permissions

# Between releases, both packages have the same version.
mentions 'was not restarted' on web1 sh -c \
  'NEEDRESTART_MODE=a apt-get install --reinstall --option Dpkg::Options::=--force-confold /dist/*.deb'
prints "$pid" node_pid web1
cmp "$WORK"/web{1,2}"$CONFIGURATION"
# The old node still starts jobs, although its files were replaced.
coordinator web1 trigger -q --wait quick
unit web1 reload

unit web2 start
finish_long_job
wait "$waiting"
prints web1 cat long

unit web1 restart
prints '640 root indexer-coordinator\n660 www-data indexer-coordinator' permissions
mentions succeeded coordinator web1 runs long
prints 'OK.*' coordinator web1 status --check
each_server journal --priority=warning
