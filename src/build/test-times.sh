# shellcheck shell=bash

# Prints the seconds and the name of each test class that has a report, the slowest first.
test_times() {
  find target -maxdepth 2 -name 'TEST-*.xml' -exec \
    sed -n 's/^<testsuite .* name="io.github.indexercoordinator.\([^"]*\)" time="\([0-9.]*\).*/\2 \1/p' {} + |
    LC_ALL=C sort -rn
}

# Prints the times of the integration test classes in the format of src/build/.surefire-durations.
test_order() {
  test_times | LC_ALL=C awk '$2 ~ /IT$/ { printf "1,%d,io.github.indexercoordinator.%s,all\n", $1 * 1000, $2 }'
}
