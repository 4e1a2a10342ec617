# shellcheck shell=bash
# The upgrade from the last release, and the way back.

# shellcheck source=/dev/null
. "$PROJECT/src/test/packaging/rollback.sh"
upgrade_and_roll_back 1.1.0
