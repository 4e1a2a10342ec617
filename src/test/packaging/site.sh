# shellcheck shell=bash
# The test site: the servers web1 and web2, and Redis, MariaDB and a mail relay on the bridge between them. The services
# have the host names that the README uses. Runs in private mount, network and PID namespaces.

subnet=10.222.0

start_site() {
  mkdir "$WORK/logs"
  mkdir -m 777 "$WORK/shared"
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add lan up type bridge
  ip address add "$subnet.1/24" dev lan

  create_certificates 2>"$WORK/logs/openssl"
  redis-server --bind "$subnet.1" 127.0.0.1 --protected-mode no --appendonly yes --dir /run >"$WORK/logs/redis" &
  run_mariadb >"$WORK/logs/mariadb" 2>&1 &
  /usr/bin/python3 "$PROJECT/src/test/packaging/mail_relay.py" "$subnet.1" "$WORK" >"$WORK/logs/mail" 2>&1 &
  customize_root
  boot web1 "$subnet.11" >"$WORK/logs/web1" 2>&1 &
  boot web2 "$subnet.12" >"$WORK/logs/web2" 2>&1 &

  eventually redis-cli ping
  eventually sql 'CREATE USER coordinator IDENTIFIED BY "db-secret"; GRANT ALL ON *.* TO coordinator'
  eventually grep listening "$WORK/logs/mail"
  each_server await_boot
}

create_certificates() {
  local request=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2)
  "${request[@]}" -subj '/CN=Test CA' -keyout "$WORK/ca.key" -out "$WORK/ca.crt"
  "${request[@]}" -subj /CN=mail.example.com -keyout "$WORK/mail.key" -out "$WORK/mail.crt" \
    -CA "$WORK/ca.crt" -CAkey "$WORK/ca.key" \
    -addext subjectAltName=DNS:mail.example.com -addext basicConstraints=CA:FALSE
}

run_mariadb() {
  # In memory, so that a busy disk causes no store timeouts.
  local options=(--no-defaults --datadir=/run/mariadb --tmpdir=/run --user=root --skip-name-resolve)
  mariadb-install-db "${options[@]}" --skip-test-db
  exec /usr/sbin/mariadbd "${options[@]}" --bind-address="$subnet.1" --socket=/run/mariadb.sock
}

sql() {
  mariadb --no-defaults --user=root --socket=/run/mariadb.sock --skip-column-names --execute "$1"
}

customize_root() {
  local root=$WORK/root
  : >"$root/etc/machine-id"
  rm -f "$root/etc/resolv.conf"
  echo 'nameserver 127.0.0.1' >"$root/etc/resolv.conf" # without one, the node would try public DNS servers
  cat >"$root/etc/hosts" <<HOSTS
127.0.0.1 localhost
$subnet.1 redis.example.com db.example.com mail.example.com
$subnet.11 web1
$subnet.12 web2
HOSTS
  # One file for each message, because several users send mail at the same time.
  cat >"$root/usr/sbin/sendmail" <<'SCRIPT'
#!/bin/sh
cat >"$(mktemp /shared/cron-mail.XXXXXX)"
SCRIPT
  chmod +x "$root/usr/sbin/sendmail"
  rm "$root"/etc/systemd/system/timers.target.wants/* # apt's daily jobs would lock the package database
  rm "$root/etc/systemd/system/multi-user.target.wants/nginx.service"
  cp "$WORK/ca.crt" "$root/usr/local/share/ca-certificates"
  chroot "$root" env -i PATH=/usr/sbin:/usr/bin update-ca-certificates >"$WORK/logs/certificates" 2>&1
}

boot() {
  local server=$1 address=$2
  cp -a "$WORK/root" "$WORK/$server"
  echo "$server" >"$WORK/$server/etc/hostname"
  flock "$WORK/logs" ip netns add "$server"
  ip link add "$server" up master lan type veth peer name eth0 netns "$server"
  ip -netns "$server" address add "$address/24" dev eth0
  ip -netns "$server" link set eth0 up
  ip -netns "$server" link set lo up

  mkdir "$CGROUP/$server"
  echo "$BASHPID" >"$CGROUP/$server/cgroup.procs"
  # systemd-nspawn sees this cgroup as the whole hierarchy, so it creates none elsewhere. It reads the root from PID 1.
  exec unshare --cgroup --pid --mount-proc --kill-child sh -ec '
    mount -t tmpfs tmpfs /sys/fs/cgroup
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    exec "$@"' sh \
    systemd-nspawn --boot --directory="$WORK/$server" --register=no --keep-unit --console=read-only \
    --network-namespace-path="/run/netns/$server" --resolv-conf=off --link-journal=no --timezone=off \
    --bind="$WORK/shared:/shared" --bind-ro="$WORK/dist:/dist" --bind-ro="$WORK/previous:/previous"
}

await_boot() {
  eventually on "$1" systemctl is-active multi-user.target
  exits 127 on "$1" java -version 2>/dev/null
}

# usage: on SERVER COMMAND...
# Runs a command as root. All other access to the servers builds on this.
on() {
  local init
  init=$(sort -n "$CGROUP/$1/payload/init.scope/cgroup.procs" | sed -n 1p)
  timeout --verbose --kill-after=5s 5m nsenter --target "$init" --all \
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DEBIAN_FRONTEND=noninteractive "${@:2}"
}

reset_site() {
  each_server reset_server
  redis-cli flushall >/dev/null
  backdate_redis
  sql 'DROP DATABASE IF EXISTS shop; CREATE DATABASE shop'
  find "$WORK/shared" -mindepth 1 -delete
}

# Makes Redis look old, so that the first run does not wait for one TTL under the default settings.
backdate_redis() {
  local id database
  id=$(redis-cli info server | sed -n 's/^run_id:\([0-9a-f]*\).*/\1/p')
  for database in 0 5; do
    redis-cli -n "$database" set indexer:history:data-since "1 1 0 $id -" >/dev/null
  done
}

reset_server() {
  on "$1" bash -e <<'SCRIPT'
[ ! -e /usr/lib/systemd/system/indexer-coordinator.service ] || systemctl stop indexer-coordinator
rm -rf /etc/systemd/system/indexer-coordinator.service* /{run,var/lib}/indexer-coordinator
systemctl daemon-reload
journalctl --sync
journalctl --quiet --rotate --vacuum-time=1us
SCRIPT
}
