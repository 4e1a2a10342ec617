package io.github.indexercoordinator.bench;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Node settings and Redis helpers that the benchmarks share. */
final class BenchNodes {
    private static final int TTL_SECONDS = 20;

    private BenchNodes() {}

    /** The settings of a node with one job, whose command exits at once. */
    static String settings(Site site) {
        return settings(
                site,
                "waitAfterStart: false, uris: [\"%s\"]".formatted(site.redis().uri()));
    }

    /**
     * Like {@link #settings(Site)}, with Redlock on these three servers. The servers must all be unused, or the nodes
     * would treat the empty ones as having lost their data.
     */
    static String redlock(Site site, List<RedisProcess> servers) throws Exception {
        List<String> uris = servers.stream().map(RedisProcess::uri).toList();
        // A newly started server does not count toward the majority for one TTL.
        TimeUnit.SECONDS.sleep(TTL_SECONDS + 1);
        return settings(
                site,
                "topology: redlock, uris: [\"%s\", \"%s\", \"%s\"]".formatted(uris.get(0), uris.get(1), uris.get(2)));
    }

    private static String settings(Site site, String redis) {
        return """
                redis: { %s }
                defaults: { command: ["true"], directory: "%s" }
                lock: { ttl: %ds, heartbeat: 4s }
                indexers: { catalog_product_price: {} }
                """.formatted(redis, site.folder(), TTL_SECONDS);
    }

    /** A trigger message with a unique id, so that it is not treated as a duplicate. */
    static String trigger(String indexer) {
        return new JsonObject()
                .put("indexer", indexer)
                .put("id", UUID.randomUUID().toString())
                .encode();
    }

    /** Runs the job of {@link #settings(Site)} this many times, one run after the other. */
    static void runJob(Site site, int times) throws Exception {
        try (RespConnection redis = new RespConnection(site.redis().port());
                EventFeed events = new EventFeed(new RespConnection(site.redis().port()), event -> {})) {
            for (int run = 0; run < times; run++) {
                ask(redis, "PUBLISH", "indexer:trigger", trigger("catalog_product_price"));
                events.next("released");
            }
        }
    }

    /**
     * Holds the job's lock as an external program would, and publishes triggers until the nodes have reported this many
     * skips.
     */
    static void skip(RespConnection redis, EventFeed events, String indexer, int skips) throws Exception {
        String key = "indexer_lock:" + indexer;
        ask(redis, "SET", key, "another-program", "PX", "600000");
        int reported = 0;
        while (reported < skips) {
            long nodes = (Long) ask(redis, "PUBLISH", "indexer:trigger", trigger(indexer));
            for (long node = 0; node < nodes; node++) {
                events.next("skipped");
                reported++;
            }
        }
        ask(redis, "DEL", key);
    }

    /** Sends a command and returns its reply. Fails if the reply is nil. */
    @CanIgnoreReturnValue
    static Object ask(RespConnection redis, String... command) throws IOException {
        Object answer = redis.command(command);
        if (answer == null) {
            throw new IOException(String.join(" ", command) + " was answered by nil");
        }
        return answer;
    }
}
