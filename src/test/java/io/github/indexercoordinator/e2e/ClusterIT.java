package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.RedisCluster;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes on a Redis Cluster of six servers. During a run, the hash slot of their keys moves or its primary fails. */
@Tag("slow")
final class ClusterIT {
    private static final String LOCK = "{indexer}:indexer_lock:price";
    private static final String SETTINGS = """
            redis: { topology: cluster, waitAfterStart: false, uris: %s, commandTimeout: 500ms }
            lock: { ttl: 20s, heartbeat: 300ms, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp, whenBusy: queue }
            indexers: { price: {}, stock: { ttl: 3s, group: catalog }, search: { ttl: 3s, group: catalog } }
            """;

    private final SteadyWork work = new SteadyWork("stock", "search");
    private final List<Node> nodes = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // set before each test
    private RedisCluster redis;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Command command;

    @BeforeEach
    void start() throws Exception {
        redis = new RedisCluster();
        redis.start();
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
        for (Node node : nodes) {
            node.stop();
        }
        work.close();
        redis.close();
    }

    @Test
    void runsContinueWhenTheHashSlotMovesToAnotherPrimary() throws Exception {
        RedisProcess before = redis.owner(LOCK);
        redis.move(LOCK);
        assertFalse(before.equals(redis.owner(LOCK)));
        assertAllRunsContinue();
    }

    /** PUBLISH counts only the subscribers of its own server, and {@code trigger} waits for that many answers. */
    @Test
    void subscriptionsFollowTheHashSlot() throws Exception {
        redis.move(LOCK);

        eventually(
                "the slot's new primary counts all nodes",
                () -> redis.owner(LOCK)
                        .command("PUBLISH", "{indexer}:indexer:trigger", "stock")
                        .equals("3"));
    }

    @Test
    void runsContinueWhenThePrimaryOfTheHashSlotIsKilled() throws Exception {
        RedisProcess primary = redis.owner(LOCK);
        primary.kill();
        eventually("its replica has the slot", () -> RedisCluster.owns(redis.replica(primary), LOCK));
        assertAllRunsContinue();
    }

    private void assertAllRunsContinue() throws Exception {
        work.awaitProgress();
        work.check();
        assertFalse(command.stopped().isComplete());
        assertTrue(redis.owner(LOCK).command("GET", LOCK).startsWith("web1:"));
        command.exit(0);
        assertEquals(
                "succeeded", nodes.get(0).events().first("released", "price").getString("outcome"));
    }
}
