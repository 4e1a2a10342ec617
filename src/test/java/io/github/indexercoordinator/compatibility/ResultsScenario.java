package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;

/** Leaves the jobs' records, and what store outages have dropped or delayed, in both stores of a killed node. */
final class ResultsScenario {
    static final String FIXTURES = "results-";

    /** A run creates the file {@code ran-JOB}. */
    static final String SETTINGS = """
            defaults: { directory: ., command: [touch, 'ran-{indexer}'] }
            indexers:
              nightly: {}
              paused: {}
              missed: {}
              late: { expectEvery: 10s }
              deferred: {}
            """;

    private ResultsScenario() {}

    static void play(JarNode node, TestStores stores, StoreLinks links) throws Exception {
        node.awaitStores();
        node.command("trigger", "--wait", "--id", "by-hand", "nightly");
        node.command("exec", "--slot=1h", "nightly", "--", "true");
        node.command("pause", "paused", "--for", "1d", "--reason", "stocktaking");
        node.trigger("paused", "first");
        node.trigger("late", "first");
        node.awaitDone("late", "first");
        pollSlowly("the job is late", () -> node.problems().contains("overdue late"));

        links.cut(Setup.BOTH);
        assertThat(node.http("POST", "/api/triggers/missed", "").statusCode()).isEqualTo(503);
        pollSlowly("the outage is a problem", () -> node.problems().contains("store-down mysql"));
        links.restore();
        node.awaitStores();
        awaitField(stores, "missed", "outageMiss");
        awaitField(stores, "late", "outageExcuse");
        awaitField(stores, "nightly", "slotTry");

        links.cut(Setup.MYSQL);
        node.trigger("deferred", "without-mysql");
        awaitField(stores, "deferred", "deferred");
        awaitEvent(stores, "store-up");
        awaitEvent(stores, "queued");
        node.kill();
    }

    private static void awaitEvent(TestStores stores, String event) throws Exception {
        pollSlowly(
                event + " is in the history",
                () -> stores.redis()
                        .command("XRANGE", "indexer:history", "-", "+")
                        .contains("\"event\":\"" + event + "\""));
    }

    private static void awaitField(TestStores stores, String job, String field) throws Exception {
        String key = "{indexer_lock:" + job + "}:ledger";
        pollSlowly(
                field + " is stored",
                () -> stores.redis().command("HGET", key, "ledger").contains("\"" + field + "\":"));
    }
}
