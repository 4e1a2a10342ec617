# shellcheck shell=bash
# A stand-in job. Appends a line to $1/work.JOB when it starts, every tenth of a second, and when it finishes.
file=$1/work.$INDEXER_ID
record() {
  echo "$1 $INDEXER_RUN_ID $INDEXER_FENCE $EPOCHREALTIME ${INDEXER_TRIGGER_ID:-} $INDEXER_ATTEMPT ${INDEXER_LOCK_OWNER%:*}" >>"$file"
}

record start
for ((left = 5 + RANDOM % 30; left > 0; left--)); do
  sleep 0.1
  record beat
done
if ((INDEXER_ATTEMPT <= ${FAILING_ATTEMPTS:-0})); then
  record fail
  exit 1
fi
record end
