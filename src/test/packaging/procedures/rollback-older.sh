# shellcheck shell=bash
# The upgrade from the release before the last, and the way back.

# shellcheck source=/dev/null
. "$PROJECT/src/test/packaging/rollback.sh"
upgrade_and_roll_back 1.0.0
