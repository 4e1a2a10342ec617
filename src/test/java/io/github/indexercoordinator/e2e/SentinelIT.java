package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.indexercoordinator.testing.RedisGroup;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three sentinels monitor a primary that fails during a run. The run must survive, and other jobs must continue without
 * an overlap or a lost trigger.
 */
@Tag("slow")
final class SentinelIT {
    // The triggered jobs have a short TTL, because a lock that was released on the old primary after replication had
    // stopped stays held on the new one until it expires.
    private static final String SETTINGS = """
            redis: { topology: sentinel, sentinelMaster: shop, uris: %s, commandTimeout: 500ms }
            lock: { ttl: 20s, heartbeat: 300ms, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp, whenBusy: queue }
            indexers: { price: {}, stock: { ttl: 3s }, search: { ttl: 3s } }
            """;

    private final SteadyWork work = new SteadyWork("stock", "search");
    private final List<Node> nodes = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    private RedisGroup redis;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Command command;

    /** The number of connections from servers and sentinels to the primary. */
    private int others;

    private boolean frozen;

    @BeforeEach
    void start() throws Exception {
        redis = new RedisGroup();
        redis.start();
        redis.first().backdate();
        others = redis.firstProxy().connections();
        for (String name : List.of("web1", "web2", "web3")) {
            Node node = new Node(Fleet.configuration(name, SETTINGS.formatted(redis.uris())));
            nodes.add(node);
            node.working(work);
            node.deploy();
        }
        for (Node node : nodes) {
            node.awaitReady();
        }
        nodes.get(0).request("price", "long");
        command = nodes.get(0).command("price");
        work.startTriggering(nodes);
        work.awaitProgress();
    }

    @AfterEach
    void stop() throws Exception {
        if (frozen) {
            redis.first().thaw();
        }
        for (Node node : nodes) {
            node.stop();
        }
        work.close();
        redis.close();
    }

    @Test
    void runsContinueWhenTheSentinelPrimaryIsKilled() throws Exception {
        redis.first().kill();
        assertRunsContinueOnNewPrimary();
    }

    @Test
    void runsContinueWhenTheSentinelPrimaryFreezes() throws Exception {
        redis.first().freeze();
        frozen = true;
        assertRunsContinueOnNewPrimary();
    }

    @Test
    void runsContinueWhenOnlyTheNodesCanReachTheOldPrimary() throws Exception {
        redis.firstProxy().cutOff(others);
        assertRunsContinueOnNewPrimary();
    }

    @Test
    void runsContinueThroughAPlannedSentinelSwitchover() throws Exception {
        redis.switchOver();
        assertRunsContinueOnNewPrimary();
    }

    private void assertRunsContinueOnNewPrimary() throws Exception {
        RedisProcess next = redis.second();
        // Until the nodes have switched, runs may continue on the old primary.
        eventually("the nodes are at the new primary", () -> RedisGroup.nodeConnections(next) == 3L * nodes.size());
        work.awaitProgress();
        work.check();
        assertFalse(command.stopped().isComplete());
        command.exit(0);
        assertEquals(
                "succeeded", nodes.get(0).events().first("released", "price").getString("outcome"));
        assertEquals(
                1,
                nodes.stream()
                        .mapToInt(node -> node.events().count("lock-won", "price"))
                        .sum());
    }
}
