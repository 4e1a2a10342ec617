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

/** Three sentinels watch a primary that fails in mid-run: the run survives, work goes on, nothing overlaps, no trigger is lost. */
@Tag("slow")
final class SentinelIT {
    // What was freed on a primary that nobody followed any more stays locked at its successor until the ttl is over.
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

    /** Connections of servers and sentinels to the primary. */
    private int others;

    private boolean frozen;

    @BeforeEach
    void start() throws Exception {
        redis = new RedisGroup();
        redis.start();
        others = redis.line().connections();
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
        work.askOf(nodes);
        work.goesOn();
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
    void thePrimaryIsKilled() throws Exception {
        redis.first().kill();
        allGoesOnElsewhere();
    }

    @Test
    void thePrimaryFreezes() throws Exception {
        redis.first().freeze();
        frozen = true;
        allGoesOnElsewhere();
    }

    @Test
    void thePrimaryIsCutOffFromAllButTheNodes() throws Exception {
        redis.line().cutOff(others);
        allGoesOnElsewhere();
    }

    @Test
    void thePrimaryIsReplacedThoughItIsWell() throws Exception {
        redis.switchOver();
        allGoesOnElsewhere();
    }

    private void allGoesOnElsewhere() throws Exception {
        RedisProcess next = redis.second();
        // Until the nodes are there, work may go on where it was.
        eventually("the nodes are at the new primary", () -> RedisGroup.nodeConnections(next) == 3L * nodes.size());
        work.goesOn();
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
