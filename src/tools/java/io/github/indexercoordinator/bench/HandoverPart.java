package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;

/**
 * Measures how soon another of three nodes restarts a run after its node gets SIGTERM (a handoff) or SIGKILL (a
 * takeover). Compares timestamps of Redis and of the nodes, which all run on this host.
 */
final class HandoverPart implements Bench.Part {
    private static final String INDEXER = "catalog_product_price";
    private static final int ROUNDS = 6;

    private static final String LEASE_END = """
            local time = redis.call('TIME')
            return time[1] * 1000 + math.floor(time[2] / 1000) + redis.call('PTTL', KEYS[1])""";

    private int nodes;

    @Override
    public void measure(Site site, Report report) throws Exception {
        for (int i = 0; i < 3; i++) {
            startOne(site);
        }
        int port = site.redis().port();
        try (RespConnection redis = new RespConnection(port);
                EventFeed events = new EventFeed(new RespConnection(port), event -> {})) {
            double[] handoffs = new double[ROUNDS];
            double[] takeovers = new double[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                handoffs[round] = round(site, redis, events, this::handOff);
                takeovers[round] = round(site, redis, events, this::takeOver);
            }
            row(report, "TERM to the holder: `released` → another node's `lock-won`", Samples.of(handoffs));
            row(report, "KILL to the holder: lease expiry → another node's `lock-won`", Samples.of(takeovers));
        }
    }

    /** Stops or kills the lock's holder, and returns the time at which the lock becomes free, in epoch milliseconds. */
    @FunctionalInterface
    private interface End {
        long of(NodeProcess holder, RespConnection redis, EventFeed events) throws Exception;
    }

    /** Measures one restart, and returns the milliseconds from when the lock became free until another node won it. */
    private double round(Site site, RespConnection redis, EventFeed events, End end) throws Exception {
        JsonObject won = startRun(redis, events);
        NodeProcess holder = site.node(won.getString("node"));
        long free = end.of(holder, redis, events);
        events.next("lock-won");
        double took = last(redis) - free;
        Files.createFile(site.folder().resolve(won.getString("triggerId")));
        events.next("released");
        site.end(holder);
        startOne(site);
        return took;
    }

    /**
     * Starts a run and returns its {@code lock-won} event. Waits until both other nodes have skipped the trigger, so
     * that they are watching the run.
     */
    private static JsonObject startRun(RespConnection redis, EventFeed events) throws Exception {
        BenchNodes.ask(redis, "PUBLISH", "indexer:trigger", BenchNodes.trigger(INDEXER));
        JsonObject won = events.next("lock-won");
        events.next("skipped");
        events.next("skipped");
        return won;
    }

    private long handOff(NodeProcess holder, RespConnection redis, EventFeed events) throws Exception {
        holder.process().destroy();
        return Objects.requireNonNull(events.next("released").getInstant("at")).toEpochMilli();
    }

    private long takeOver(NodeProcess holder, RespConnection redis, EventFeed events) throws Exception {
        holder.process().destroyForcibly().onExit().join();
        return (Long) BenchNodes.ask(redis, "EVAL", LEASE_END, "1", "indexer_lock:" + INDEXER);
    }

    /** The time at which the newest event was added to the history stream. */
    private static long last(RespConnection redis) throws IOException {
        Object entries = BenchNodes.ask(redis, "XREVRANGE", "indexer:history", "+", "-", "COUNT", "1");
        String id = String.valueOf(((List<?>) ((List<?>) entries).get(0)).get(0));
        return Long.parseLong(id.substring(0, id.indexOf('-')));
    }

    private void startOne(Site site) throws Exception {
        nodes++;
        site.startNodes(settings(site), "web" + nodes);
    }

    /** The job's command exits once a file that is named after its trigger id exists. */
    private static String settings(Site site) {
        return """
                redis: { waitAfterStart: false, uris: ["%s"] }
                lock: { ttl: 3s, heartbeat: 1s, killGrace: 500ms }
                defaults:
                  command: [sh, -c, 'until [ -e "$INDEXER_TRIGGER_ID" ]; do sleep 0.1; done']
                  directory: "%s"
                indexers: { %s: {} }
                """.formatted(site.redis().uri(), site.folder(), INDEXER);
    }

    private static void row(Report report, String what, Samples millis) {
        report.row(
                what, "p50 %.0f ms, max of %d: %.0f ms".formatted(millis.median(), millis.count(), millis.quantile(1)));
    }
}
