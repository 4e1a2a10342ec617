# shellcheck shell=bash

# Prints the seconds and the name of each test class that has a report, the slowest first.
test_times() {
  find target -maxdepth 2 -name 'TEST-*.xml' -exec \
    sed -n 's/^<testsuite .* name="io.github.indexercoordinator.\([^"]*\)" time="\([0-9.]*\).*/\2 \1/p' {} + |
    LC_ALL=C sort -rn
}
