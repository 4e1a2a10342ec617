package io.github.indexercoordinator.bench;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.util.List;

/**
 * Measures the time from publishing a trigger until its {@code lock-won} event is received, with three competing nodes
 * and with one node.
 */
final class TriggerPart implements Bench.Part {
    private static final String INDEXER = "catalog_product_price";
    private static final String CHANNEL = "indexer:events:lock-won:" + INDEXER;
    private static final String TRIGGERS = "indexer:trigger";
    private static final int COLD = 20;
    private static final int WARMING_SKIPS = 5000;
    private static final int WARMING_RUNS = 500;
    private static final int TIMES = 300;

    @Override
    public void measure(Site site, Report report) throws Exception {
        compare(site, report, "three nodes", "web1", "web2", "web3");
        // Also measures a single node, because three nodes and three servers compete for the few cores of one machine.
        compare(site, report, "one node", "web1");
    }

    private static void compare(Site site, Report report, String who, String... nodes) throws Exception {
        double one = median(site, site.redis().port(), report, who, BenchNodes.settings(site), nodes);
        site.stopNodes();
        List<RedisProcess> fresh = List.of(site.anotherRedis(), site.anotherRedis(), site.anotherRedis());
        double majority = median(
                site,
                fresh.get(0).port(),
                report,
                who + " with Redlock on three servers",
                BenchNodes.redlock(site, fresh),
                nodes);
        site.stopNodes();
        report.row(
                "publish → lock-won with Redlock, compared with one Redis, " + who, "× %.2f".formatted(majority / one));
    }

    private static double median(Site site, int port, Report report, String what, String settings, String... nodes)
            throws Exception {
        site.startNodes(settings, nodes);

        try (RespConnection redis = new RespConnection(port);
                RespConnection wins = new RespConnection(port);
                EventFeed events = new EventFeed(new RespConnection(port), event -> {})) {
            wins.send("SUBSCRIBE", CHANNEL);
            expect(wins, "subscribe");
            // A Redlock node can be ready before it has subscribed to this server, if its first connection has timed
            // out.
            Eventually.eventually(
                    "every node has subscribed",
                    () -> List.of(TRIGGERS, (long) nodes.length).equals(redis.command("PUBSUB", "NUMSUB", TRIGGERS)));
            cold(report, what, times(redis, wins, events, nodes.length, COLD));
            // Skipped triggers warm up the locking code without starting a process each.
            BenchNodes.skip(redis, events, INDEXER, WARMING_SKIPS * nodes.length);
            times(redis, wins, events, nodes.length, WARMING_RUNS);
            Times warm = times(redis, wins, events, nodes.length, TIMES);
            warm(report, what, warm);
            return warm.wins().median();
        }
    }

    private record Times(Samples trips, Samples wins) {}

    @CanIgnoreReturnValue
    private static Times times(RespConnection redis, RespConnection wins, EventFeed events, int nodes, int count)
            throws Exception {
        long[] trips = new long[count];
        long[] won = new long[count];
        for (int i = 0; i < count; i++) {
            trips[i] = roundTrip(redis);
            won[i] = trigger(redis, wins, nodes);
            // Waits until all nodes are idle before the next trigger. A node can also report "queued", if it received
            // the trigger before its previous release was confirmed.
            for (int loser = 1; loser < nodes; loser++) {
                events.next("skipped", "queued");
            }
            events.next("released");
        }
        return new Times(Samples.ofNanos(trips), Samples.ofNanos(won));
    }

    private static long roundTrip(RespConnection redis) throws IOException {
        long begun = System.nanoTime();
        check("PONG".equals(redis.command("PING")));
        return System.nanoTime() - begun;
    }

    private static long trigger(RespConnection redis, RespConnection wins, int nodes) throws IOException {
        long begun = System.nanoTime();
        redis.send("PUBLISH", TRIGGERS, BenchNodes.trigger(INDEXER));
        expect(wins, "message");
        long took = System.nanoTime() - begun;
        check(Long.valueOf(nodes).equals(redis.read()));
        return took;
    }

    private static void expect(RespConnection subscriber, String kind) throws IOException {
        check(subscriber.read() instanceof List<?> push && push.contains(kind));
    }

    private static void check(boolean condition) throws IOException {
        if (!condition) {
            throw new IOException("Redis answered something else");
        }
    }

    private static void cold(Report report, String what, Times times) {
        String figure = "p50 %s, max %s"
                .formatted(
                        Samples.micros(times.wins().median()),
                        Samples.micros(times.wins().quantile(1)));
        report.row("publish → lock-won, " + what + ", just started", figure);
    }

    private static void warm(Report report, String what, Times times) {
        double trip = times.trips().median();
        Samples won = times.wins();
        String figure = "p50 %s, p95 %s; a bare round trip %s"
                .formatted(Samples.micros(won.median()), Samples.micros(won.quantile(0.95)), Samples.micros(trip));
        report.row("publish → lock-won, " + what + ", warmed up", figure);
    }
}
