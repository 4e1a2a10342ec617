#!/usr/bin/env bash
# usage: from-sse.sh NODE_URL POSITION_FILE JOB COMMAND...
# Runs COMMAND after each successful run of JOB, and after each gap. Needs curl and jq.
set -u
node=$1 position=$2 job=$3
shift 3

needs_warming() {
  jq -e '.event == "gap" or (.event == "released" and .outcome == "succeeded" and .scope == null)' <<<"$1" >/dev/null
}

# An empty line ends an event. Its id is saved only after the work is done, so that a failure is retried.
consume() {
  local line id='' data=''
  while IFS= read -r line; do
    case $line in
      'id: '*) id=${line#id: } ;;
      'data: '*) data=${line#data: } ;;
      '')
        if [ -n "$data" ] && needs_warming "$data"; then
          "$@" </dev/null || return
        fi
        if [ -n "$id" ]; then
          echo "$id" >"$position.new" && mv "$position.new" "$position"
        fi
        id='' data=''
        ;;
    esac
  done
}

touch "$position"
while true; do
  curl -fsSN "$node/api/events?indexer=$job" -H "Last-Event-ID: $(cat "$position")" | consume "$@"
  sleep 2
done
