package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The Redis address switches to another server, as with ElastiCache, a Kubernetes service or HAProxy. Old connections
 * stay open.
 */
@Tag("slow")
final class FailoverIT {
    private static final String SETTINGS = """
            lock: { ttl: 10s, heartbeat: 300ms, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp, whenBusy: queue }
            indexers: { price: {}, stock: {}, search: {} }
            """;

    private final RedisProcess first = new RedisProcess();
    private final RedisProcess second = new RedisProcess();
    private final SteadyWork work = new SteadyWork("stock", "search");
    private Fleet fleet = new Fleet(first);

    @BeforeEach
    void start() throws Exception {
        first.start();
        second.start().follow(first);
        fleet = new Fleet(first);
        fleet.working(work);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        work.close();
        first.close();
        second.close();
    }

    @Test
    void runsContinueWhenTheRedisAddressMovesToANewPrimary() throws Exception {
        List<Node> nodes = fleet.start(3, SETTINGS);
        nodes.get(0).request("price", "long");
        Command command = nodes.get(0).command("price");
        work.startTriggering(nodes);
        work.awaitProgress();
        first.handOver(second);
        fleet.moveTo(second);
        work.awaitProgress();
        fleet.awaitListening();
        work.check();
        assertFalse(command.stopped().isComplete());
        command.exit(0);
        assertEquals(
                "succeeded", nodes.get(0).events().first("released", "price").getString("outcome"));
        assertEquals(1, fleet.count("lock-won", "price"));
    }

    /**
     * Two runs may overlap here (see docs/reference/guarantees.md): the second starts on a primary that never received
     * the first run's lock.
     */
    @Test
    void runUnknownToTheNewPrimaryIsStoppedInFavorOfItsSuccessor() throws Exception {
        List<Node> nodes = fleet.start(3, SETTINGS);
        Node holder = nodes.get(0);
        Node successor = nodes.get(1);
        work.startTriggering(nodes);
        work.awaitProgress();
        second.command("REPLICAOF", "NO", "ONE");
        holder.request("price", "long");
        Command older = holder.command("price");
        first.kill();
        fleet.moveTo(second, successor);
        eventually(
                "the successor sees a free lock",
                () -> successor.request("price", "next").getString("event").equals("lock-won"));
        Command next = successor.command("price");
        assertFalse(older.stopped().isComplete());

        fleet.moveTo(second);
        answer(older.stopped());
        assertEquals("taken", holder.events().first("lock-lost", "price").getString("cause"));
        older.exit(143);
        work.awaitProgress();
        work.settle();
        assertFalse(next.stopped().isComplete());
        next.exit(0);
        assertEquals("succeeded", successor.events().first("released", "price").getString("outcome"));
        assertEquals("duplicate", holder.request("price", "long").getString("reason"));
        assertEquals(2, fleet.count("lock-won", "price"));
    }
}
