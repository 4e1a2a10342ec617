#!/usr/bin/env bash
# usage: from-stream.sh REDIS_URL JOB COMMAND...
# Runs COMMAND after each successful run of JOB, reading the history as a consumer group. Needs redis-cli and jq.
# Connects as the Redis user "warmer", with the password in REDISCLI_AUTH.
# An entry is acknowledged after COMMAND has succeeded. If Redis has lost its data, the script recreates the group and
# runs COMMAND once. It detects no other gaps.
# With a namespace, set NAMESPACE, and put the namespace in front of the key in the user's ACL.
set -u
url=$1 job=$2
shift 2
stream=${NAMESPACE:-}indexer:history
group=warm-$job

redis() {
  redis-cli -u "$url" --user warmer --raw "$@"
}

is_success() {
  jq -e --arg job "$job" \
    '.event == "released" and .indexer == $job and .outcome == "succeeded" and .scope == null' <<<"$1" >/dev/null
}

# Handles entries until an error occurs. The entries that were not acknowledged last time come first.
consume() {
  local from=0 reply
  while true; do
    # The reply's lines are the stream, the entry's id, the field "event" and its value.
    mapfile -t reply < <(redis XREADGROUP GROUP "$group" "$HOSTNAME" COUNT 1 BLOCK 0 STREAMS "$stream" "$from")
    if [ "${reply[0]:-}" != "$stream" ]; then
      echo "cannot read $stream: ${reply[0]:-no reply}" >&2
      return
    elif [ -z "${reply[1]:-}" ]; then
      from='>'
      continue
    fi
    # An unacknowledged entry has no value if it was trimmed meanwhile.
    if [ -z "${reply[3]:-}" ] || is_success "${reply[3]}"; then
      "$@" || return
    fi
    redis XACK "$stream" "$group" "${reply[1]}" >/dev/null
  done
}

# The group is missing at the first start and after Redis has lost its data. Runs may then have been missed.
missed=false
while true; do
  if [ "$(redis XGROUP CREATE "$stream" "$group" '$' MKSTREAM)" = OK ]; then
    missed=true
  fi
  if ! "$missed" || "$@"; then
    missed=false
    consume "$@"
  fi
  sleep 2
done
