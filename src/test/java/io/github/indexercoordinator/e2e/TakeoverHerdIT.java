package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures the load that many watchers (nodes that wait to take over a run) put on Redis when the lock's holder dies.
 */
@Tag("slow")
@Tag("quiet")
final class TakeoverHerdIT {
    private static final int WATCHERS = 60;
    private static final String SETTINGS = """
            lock: { ttl: 15s, heartbeat: 5s, killGrace: 200ms }
            defaults: { command: ["true"], directory: /tmp, onInterrupt: repeat }
            indexers: { price: {} }
            """;

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);
    private EventLog channels = new EventLog();

    @BeforeEach
    void start() throws Exception {
        redis.start();
        // All nodes share one JVM, which needs half a second for a trigger. A node that times out misses the next one.
        fleet = new Fleet(redis, Duration.ofSeconds(2));
        fleet.start(WATCHERS + 1, SETTINGS).forEach(Node::stopMonitor);
        channels = ChannelLog.on(new RespConnection(redis.port()));
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void takeoverCostsAtMostTwoLockOperationsPerWaitingNode() throws Exception {
        loadScriptsOnAllNodes();
        fleet.trigger("price", "t-1");
        JsonObject won = channels.await(2, "lock-won", "price").get(1);
        Node first = fleet.node(won.getString("node"));
        // Cut the holder off before its first heartbeat, so that no watcher has to read the lock twice.
        fleet.cut(first);
        channels.await(2 * WATCHERS, "skipped", "price");
        fleet.probe().command("config", "resetstat");
        Node second = fleet.holderOtherThan("price", won.getString("owner"));
        Command repeated = second.command("price");
        awaitDeliveryToAllNodes();
        // Each read or write of a lock calls TIME. Publishing a skip and the connections' health checks do not.
        // The periodic report on lost events does, and it is the only script here that also calls HGETALL.
        int reads = fleet.probe().calls("time") - fleet.probe().calls("hgetall");
        assertTrue(reads >= 1 && reads <= 2 * WATCHERS, () -> reads + " looks of " + WATCHERS + " watchers");
        repeated.exit(0);
        JsonObject released = channels.await(2, "released", "price").get(1);
        assertEquals(second.name(), released.getString("node"));
        assertEquals(3, channels.count("lock-won", "price"));
    }

    /** Runs the job once, so that every node has loaded its scripts by winning or skipping the run. */
    private void loadScriptsOnAllNodes() throws Exception {
        fleet.trigger("price", "t-0");
        JsonObject won = channels.first("lock-won", "price");
        channels.await(WATCHERS, "skipped", "price");
        fleet.node(won.getString("node")).command("price").exit(0);
        channels.first("released", "price");
    }

    /**
     * Waits until every watcher has received the takeover, and so has stopped polling. Messages arrive in order, so a
     * node that has rejected this later trigger has also received the earlier event.
     */
    private void awaitDeliveryToAllNodes() throws Exception {
        fleet.trigger("no-such-indexer");
        eventually("all have answered", () -> channels.count("trigger-rejected", null) >= WATCHERS);
    }
}
