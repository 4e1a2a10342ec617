# shellcheck shell=bash
# The tarball runs as an unknown uid, from a path with a space, on a read-only root. With Redis and MariaDB, it prints
# nothing that cron would mail, and it trusts the private CA in the system's bundle.

home='/srv/my tools/indexer-coordinator'
user=(setpriv --reuid=10001 --regid=10001 --clear-groups)
read_only=(systemd-run --quiet --collect --property=ProtectSystem=strict --property='ReadWritePaths=/shared /tmp')
program=("${user[@]}" env XDG_STATE_HOME=/shared "$home/bin/indexer-coordinator")

tarball() {
  on web1 "${read_only[@]}" --pipe "${program[@]}" "$@" 2>&1 | cat
}

purge_package web1
on web1 install -d -o 10001 '/srv/my tools'
on web1 "${user[@]}" sh -c 'tar -xzf /dist/*.tar.gz -C "/srv/my tools"'
pages=$(grep -oP '\]\(\K[^)]+' "$WORK/web1$home/README.md")
for page in $pages; do
  on web1 test -s "$home/$page"
done
on web1 install -o 10001 -m 600 /dev/null "$home/conf/coordinator.yaml"
cat >"$WORK/web1$home/conf/coordinator.yaml" <<'YAML'
redis: { uris: ["redis://redis.example.com:6379/5"] }
mysql: { uri: "mysql://coordinator:db-secret@db.example.com/shop", required: true }
defaults: { directory: /shared }
indexers:
  greet: { command: [sh, -c, 'echo Größe $(id -u) >greeting'] }
  broken: { command: [sh, -c, 'echo the feed is empty; exit 3'] }
notify:
  targets:
    - mail: { uri: "smtps://USER:PASSWORD@mail.example.com", from: cron@example.com, to: [ops@example.com] }
YAML
on web1 "${read_only[@]}" --unit=tarball --property=SyslogIdentifier=indexer-coordinator "${program[@]}" run
eventually is_ready web1

tarball trigger -q --wait --slot greet
prints 'Größe 10001' cat greeting
prints 'a  b' tarball exec -q greet -- echo 'a  b'
journal web1 --priority=warning

tarball trigger -q broken
eventually mentions 'Subject: .*broken(?s:.*)the feed is empty' cat mail

# The same relay is refused if the bundle lacks its CA.
on web1 mv /usr/local/share/ca-certificates/ca.crt /root
mentions added on web1 update-ca-certificates --fresh
mentions certific exits 69 tarball notify test
on web1 mv /root/ca.crt /usr/local/share/ca-certificates
mentions added on web1 update-ca-certificates

on web1 systemctl stop tarball
mentions msg=stopped journal web1
on web1 rm -r '/srv/my tools'
