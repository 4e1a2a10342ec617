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

# Prints the report of each failed test class, and the name and last lines of its log.
failed_test_logs() {
  local report class log
  for report in target/*-reports/TEST-*.xml; do
    grep -qsE '^ *<(failure|error)[ >]' "$report" || continue
    class=${report#*/TEST-}
    class=${class%.xml}
    log=${report%/*}/$class-output.txt
    printf '\n%s failed.\n  Report: %s\n' "${class##*.}" "$report"
    if [ -s "$log" ]; then
      echo "  Log: $log"
      tail -n 10 "$log" | sed 's/^/    /'
    else
      echo "  It logged nothing."
    fi
  done
}
