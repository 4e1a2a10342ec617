package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes are restarted one at a time, as in a deployment, during a long run and a steady stream of triggers. */
@Tag("gate")
final class RollingRestartIT {
    private static final List<String> NODES = List.of("web1", "web2", "web3");
    private static final List<String> TRIGGERED_JOBS = List.of("stock", "search", "category", "rule");
    private static final int WORK_MS = 15;
    private static final int RUNS_BETWEEN = 10;
    private static final String SETTINGS = """
            lock: { ttl: 20s, heartbeat: 1s, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp, whenBusy: queue, onInterrupt: repeat }
            indexers:
              price: { whenBusy: skip }
              stock: {}
              search: {}
              category: { group: catalog }
              rule: { group: catalog }
            """;

    private static final List<String> INDEXERS = List.of("price", "stock", "search", "category", "rule");

    private final RedisProcess redis = new RedisProcess();
    private final Vertx vertx = Vertx.vertx();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = new Fleet(redis);
        fleet.working(this::work);
        fleet.start(NODES.size(), SETTINGS);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        vertx.close().await();
        redis.close();
    }

    /** The long run continues until it is stopped. All other runs end quickly. */
    private void work(Command command) {
        command.stopped().onSuccess(stopped -> command.exit(143));
        if (!"price".equals(command.command().environment().get("INDEXER_ID"))) {
            vertx.setTimer(WORK_MS, worked -> command.exit(0));
        }
    }

    @Test
    void rollingRestartCompletesEveryTriggerWithoutOverlap() throws Exception {
        fleet.trigger("price", "long");
        fleet.holder("price");
        TriggerStream triggers = TriggerStream.start(
                fleet.probe(), TRIGGERED_JOBS, NODES.stream().map(fleet::node).toList());
        for (String name : NODES) {
            someRunsEnd();
            Node node = fleet.node(name);
            fleet.stop(node);
            triggers.stopped(node);
            fleet.holder("price");
            someRunsEnd();
            triggers.starting();
            triggers.started(fleet.start(name, SETTINGS));
        }
        List<TriggerStream.SentTrigger> sent = triggers.stop();
        fleet.holder("price").command("price").exit(0);
        eventually("each trigger led to a whole run", () -> areCompleted(sent));
        eventually(
                "nothing runs and nothing waits",
                () -> keys("indexer_lock:*").isEmpty() && INDEXERS.stream().noneMatch(this::hasPendingRun));
        for (String name : NODES) {
            fleet.stop(fleet.node(name));
        }
        check(RunHistory.in(fleet.probe()), sent);
        assertEquals(Set.of("ledger"), remainingKeySuffixes());
    }

    private void check(RunHistory history, List<TriggerStream.SentTrigger> sent) {
        INDEXERS.forEach(indexer -> history.of(indexer).assertOneAtATime());
        history.of("category", "rule").assertOneAtATime();
        assertEquals(1, history.completed("long"));
        assertTrue(history.interrupted("long") > 0, "the long run was never handed off");
        sent.forEach(trigger -> isCompletedOnce(history, trigger.id()));
    }

    /**
     * Returns whether a successful run has followed each trigger. Check this before checking that the fleet is idle,
     * because an idle fleet may not have received the last triggers yet.
     */
    private boolean areCompleted(List<TriggerStream.SentTrigger> sent) throws Exception {
        RunHistory history = RunHistory.in(fleet.probe());
        return sent.stream().allMatch(trigger -> history.of(trigger.indexer()).completedAfter(trigger.place()));
    }

    private static void isCompletedOnce(RunHistory history, String id) {
        assertTrue(history.completed(id) <= 1, () -> id + " was completed twice");
        assertEquals(history.completed(id) + history.interrupted(id), history.begun(id), () -> id + " was run again");
    }

    private void someRunsEnd() throws Exception {
        int before = RunHistory.in(fleet.probe()).entries().size();
        eventually(
                "runs begin and end",
                () -> RunHistory.in(fleet.probe()).entries().size() >= before + 2 * RUNS_BETWEEN);
    }

    private boolean hasPendingRun(String indexer) {
        try {
            return fleet.probe().hasPendingRun(indexer);
        } catch (Exception unanswered) {
            return true;
        }
    }

    private Set<String> remainingKeySuffixes() throws Exception {
        return Stream.concat(keys("*indexer_lock*").stream(), keys("indexer_lock*").stream())
                .map(key -> key.replaceFirst(".*}:", "").replaceFirst(":.*", ""))
                .collect(Collectors.toSet());
    }

    private List<String> keys(String pattern) throws Exception {
        return fleet.probe().list("keys", pattern);
    }
}
