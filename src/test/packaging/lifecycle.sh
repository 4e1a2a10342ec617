#!/bin/bash
# Run by scripts/test-packages inside a fresh Debian root, with the release files in /dist.
set -Eeuo pipefail
trap 'echo "FAILED at line $LINENO: $BASH_COMMAND"; tail -n 30 /tmp/node.log' ERR
configuration=/etc/indexer-coordinator/coordinator.yaml

eventually() {
  local deadline=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.1
  done
}

is_ready() {
  { printf 'GET /health/ready HTTP/1.0\r\nHost: 127.0.0.1:8085\r\n\r\n' >&0 && grep -q ' 200 '; } <>/dev/tcp/127.0.0.1/8085
}

start_node() {
  "$@" >/tmp/node.log 2>&1 &
  node=$!
  eventually is_ready
}

stop_node() {
  kill "$node"
  wait "$node"
}

settings() {
  cat <<'YAML'
redis: { uris: ["redis://127.0.0.1:6379/5"] }
lock: { minInterval: 0s }
defaults: { directory: /tmp }
indexers:
  greet: { command: [sh, -c, 'echo Größe >greeting-$(id -u)'] }
  long: { command: [sh, -c, 'echo started >>starts; until [ -e finish ]; do sleep 0.1; done'] }
YAML
}

[ -z "$(command -v java || true)" ]
(cd /dist && sha256sum --check --quiet SHA256SUMS)
redis-server --bind 127.0.0.1 --save '' --daemonize yes >/dev/null
eventually redis-cli ping

echo "== The Debian package installs without starting a node"
dpkg --install /dist/*.deb
[ -z "$(find /etc/systemd -name 'indexer-coordinator*')" ]
[ "$(stat -c '%a %G' "$configuration")" = '640 www-data' ]
[ -s /usr/lib/indexer-coordinator/lib/indexer-coordinator.jsa ]
zgrep -q trigger /usr/share/man/man1/indexer-coordinator.1.gz
bash -c '. /usr/share/bash-completion/completions/indexer-coordinator && complete -p indexer-coordinator'

echo "== The unit's command runs a job"
settings >>"$configuration"
edited=$(cksum <"$configuration")
install -d -o www-data /run/indexer-coordinator /var/lib/indexer-coordinator
user=(setpriv --reuid=www-data --regid=www-data --clear-groups)
read -ra command < <(sed -n 's/^ExecStart=//p' /lib/systemd/system/indexer-coordinator.service)
start_node "${user[@]}" env STATE_DIRECTORY=/var/lib/indexer-coordinator "${command[@]}"
eventually test -S /run/indexer-coordinator/door
"${user[@]}" indexer-coordinator trigger -q --slot greet
eventually grep -x Größe /tmp/greeting-33

echo "== An upgrade keeps the configuration and the running job"
"${user[@]}" indexer-coordinator trigger --wait long &
waiting=$!
eventually test -e /tmp/starts
dpkg-deb --raw-extract /dist/*.deb /tmp/next
sed -i 's/^Version: .*/&+1/' /tmp/next/DEBIAN/control
dpkg-deb -Znone --build /tmp/next /tmp/next.deb
dpkg --install /tmp/next.deb | grep 'was not restarted'
touch /tmp/finish
wait "$waiting"
[ "$(</tmp/starts)" = started ]
[ "$(cksum <"$configuration")" = "$edited" ]
"${user[@]}" indexer-coordinator trigger --wait greet
stop_node

echo "== A purge leaves nothing"
dpkg --purge indexer-coordinator
[ -z "$(find /etc /lib/ /run /usr /var -name '*indexer-coordinator*' | tee /dev/stderr)" ]

echo "== The tarball runs as an unknown uid, from a path with a space, on a read-only root"
user=(setpriv --reuid=10001 --regid=10001 --clear-groups)
install -d -o 10001 '/srv/my tools'
"${user[@]}" tar -xzf /dist/*.tar.gz -C '/srv/my tools'
settings >'/srv/my tools/indexer-coordinator/conf/coordinator.yaml'
program='/srv/my tools/indexer-coordinator/bin/indexer-coordinator'
mount -t tmpfs tmpfs /tmp
mount -o remount,bind,ro /
start_node "${user[@]}" env XDG_STATE_HOME=/tmp "$program" run
"${user[@]}" "$program" trigger --wait greet
grep -x Größe /tmp/greeting-10001
[ "$("${user[@]}" "$program" exec greet -- echo 'a  b')" = 'a  b' ]
stop_node
echo "The packages work."
