# shellcheck shell=bash
# The assertions and operator actions that procedures are written in. site.sh adds "on SERVER COMMAND..." and "sql".

CONFIGURATION=/etc/indexer-coordinator/coordinator.yaml

fail() {
  printf '%s\n' "$@" >&2
  return 1
}

# usage: eventually COMMAND...
eventually() {
  local deadline=$((SECONDS + 180)) output
  until output=$("$@" 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "Timed out: $*" "$output" || return
    sleep 0.2
  done
}

# usage: exits CODE COMMAND...
exits() {
  local code=0
  "${@:2}" || code=$?
  [ "$code" = "$1" ] || fail "Exit code $code instead of $1: ${*:2}"
}

# usage: prints PATTERN COMMAND...
# The command succeeds, and its whole output matches the Perl regular expression. A dot matches no line break.
prints() {
  local output
  output=$("${@:2}" 2>&1) || fail "Exit code $?: ${*:2}" "$output" || return
  grep -qzP "\\A(?:${1//$'\n'/\\n})\\n\\z" <<<"$output" || fail "Expected from ${*:2}:" "$1" "Actual:" "$output"
}

# usage: mentions PATTERN COMMAND...
# Like prints, for a part of the output.
mentions() {
  prints "(?s:.*)(?:$1)(?s:.*)" "${@:2}"
}

# usage: each_server FUNCTION [ARGUMENT...]
# Calls the function for both servers in parallel, with the server as its first argument.
each_server() {
  "$1" web1 "${@:2}" &
  local first=$!
  "$1" web2 "${@:2}"
  wait "$first"
}

# usage: coordinator SERVER ARGUMENT...
coordinator() {
  on "$1" sudo -u www-data indexer-coordinator "${@:2}"
}

# usage: unit SERVER SYSTEMCTL_ARGUMENT...
unit() {
  on "$1" systemctl "${@:2}" indexer-coordinator
}

# usage: override_unit SERVER SETTING...
override_unit() {
  mkdir -p "$WORK/$1/etc/systemd/system/indexer-coordinator.service.d"
  printf '%s\n' '[Service]' "${@:2}" >"$WORK/$1/etc/systemd/system/indexer-coordinator.service.d/override.conf"
  on "$1" systemctl daemon-reload
}

node_pid() {
  unit "$1" show --value --property=MainPID
}

# usage: journal SERVER [JOURNALCTL_OPTION...]
# What the node has logged during this procedure.
journal() {
  on "$1" journalctl --sync
  on "$1" journalctl --quiet --output=cat --identifier=indexer-coordinator "${@:2}"
}

is_ready() {
  on "$1" php -r 'exit(file_get_contents("http://127.0.0.1:8085/health/ready") ? 0 : 1);'
}

install_package() {
  [ -d "$WORK/$1/usr/lib/indexer-coordinator" ] || on "$1" sh -c 'dpkg --install /dist/*.deb' >/dev/null
}

purge_package() {
  [ ! -d "$WORK/$1/usr/lib/indexer-coordinator" ] || on "$1" dpkg --purge indexer-coordinator >/dev/null
}

# usage: configure [YAML_LINE...]
# Installs the package where it is missing, and writes both servers' configuration. An indented first line adds a job.
# Both jobs append their server's name to /shared/JOB. "long" then runs until /shared/finish exists.
# $MORE_DEFAULTS replaces onInterrupt: repeat, which also gives both releases the same configuration hash.
configure() {
  each_server install_package
  # Its flock detects overlapping runs. In the job's command, it would cause a configuration warning.
  tee "$WORK"/web{1,2}/usr/local/bin/long-job >/dev/null <<'SH'
#!/bin/sh
exec flock -n running sh -c 'hostname >>long; until [ -e finish ]; do sleep 0.2; done'
SH
  chmod 755 "$WORK"/web{1,2}/usr/local/bin/long-job
  tee "$WORK"/web{1,2}"$CONFIGURATION" >/dev/null <<YAML
redis: { uris: ["redis://redis.example.com:6379/5"] }
door: { socket: /run/indexer-coordinator/door }
defaults: { directory: /shared${MORE_DEFAULTS-, onInterrupt: repeat} }
indexers:
  quick: { command: [sh, -c, 'hostname >>quick'] }
  long: { command: [/usr/local/bin/long-job] }
$(printf '%s\n' "$@")
YAML
}

# Starts both nodes, with the job "long" running on web1.
start_long_job() {
  unit web1 start
  coordinator web1 trigger -q long
  eventually prints web1 cat long
  unit web2 start
}

finish_long_job() {
  touch finish
  eventually mentions succeeded coordinator web2 status long
}
