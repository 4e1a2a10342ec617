package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;

import java.util.List;

/**
 * Leaves unfinished work of each job policy (such as a retry or a catch-up), and the records that nodes share, in the
 * stores of a killed node.
 */
final class PolicyScenario {
    static final String FIXTURES = "policies-";

    /**
     * A job that succeeds creates the file {@code ran-JOB}. Some jobs fail or hang unless the file {@code fixed}
     * exists.
     */
    static final String SETTINGS = """
            notify: { targets: [{ command: [tee, -a, notifications] }] }
            defaults: { directory: ., command: [touch, 'ran-{indexer}'] }
            indexers:
              retried: { retries: [1h], command: [cp, fixed, ran-retried] }
              reported: { command: [cp, fixed, ran-reported] }
              once: { onInterrupt: fail, command: [sh, -c, 'cp fixed ran-once || sleep 600'] }
              upstream: {}
              downstream: { after: [upstream], nodes: [web2] }
              hourly: { schedule: '@hourly', catchUp: 1d }
              expected: { expectEvery: 30m }
            """;

    private PolicyScenario() {}

    static void play(JarNode node, TestStores stores) throws Exception {
        node.awaitStores();
        for (String job : List.of("retried", "reported", "once", "upstream")) {
            node.trigger(job, "first");
        }
        for (String pattern : List.of("retry", "once", "dependents", "catchUp", "cadence", "reported%OPEN")) {
            String query = "SELECT COUNT(*) FROM indexer_lock WHERE CONVERT(ledger USING utf8mb4) LIKE '%\"" + pattern
                    + "\"%'";
            pollSlowly(
                    pattern + " is stored", () -> !stores.mysql().query(query).equals("0"));
        }
        node.kill();
    }
}
