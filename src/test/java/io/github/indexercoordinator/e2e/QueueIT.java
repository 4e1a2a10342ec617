package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * With {@code whenBusy: queue}, a trigger for a running job causes one more run, whichever node received it, and even
 * if that node dies.
 */
final class QueueIT {
    private static final int NODES = 3;
    private static final String SETTINGS = """
            lock: { ttl: %s, heartbeat: 300ms, killGrace: 200ms, minInterval: 0s }
            defaults: { command: ["true"], directory: /tmp, whenBusy: queue, onInterrupt: repeat }
            indexers: { price: {} }
            """;

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);
    private EventLog channels = new EventLog();

    @BeforeEach
    void start(TestInfo test) throws Exception {
        redis.start();
        fleet = new Fleet(redis, Duration.ofSeconds(2));
        fleet.start(NODES, SETTINGS.formatted(Leases.ttl(test, "3s")));
        channels = ChannelLog.on(new RespConnection(redis.port()));
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    /**
     * The trigger has an id, because otherwise a node that receives it after the run has started would queue a second
     * run.
     */
    @Test
    void triggerThatEveryNodeReceivesIsRunOnce() throws Exception {
        fleet.trigger("price", "t-1");
        assertOneRun();
    }

    /** This needs all nodes to receive the trigger at about the same time, which an overloaded host prevents. */
    @Test
    @Tag("quiet")
    void triggerWithoutAnIdThatEveryNodeReceivesIsRunOnce() throws Exception {
        eventually("every node has read the last run", this::haveReadTheLedger);
        fleet.trigger("price");
        assertOneRun();
    }

    /**
     * Returns whether every node has read the ledger. Until then, a node cannot know whether a run began before the
     * trigger.
     */
    private boolean haveReadTheLedger() throws Exception {
        boolean haveRead = fleet.probe().calls("evalsha") >= NODES;
        for (int number = 1; number <= NODES; number++) {
            haveRead &= fleet.node("web" + number)
                    .http("GET", "/api/indexers")
                    .body()
                    .contains("\"state\":\"idle\"");
        }
        return haveRead;
    }

    private void assertOneRun() throws Exception {
        channels.await(NODES - 1, "skipped", "price").forEach(skip -> assertEquals("held", skip.getString("reason")));
        run(1).exit(0);
        channels.first("released", "price");
        awaitIdle();
        assertEquals(1, channels.count("lock-won", "price"));
    }

    @Test
    void severalTriggersDuringARunCauseOneMoreRun() throws Exception {
        fleet.trigger("price", "t-1");
        channels.await(NODES - 1, "skipped", "price");
        Command first = run(1);
        awaitDeliveryToAllNodes();
        fleet.trigger("price", "t-2");
        fleet.trigger("price", "t-3");
        channels.await(2 * NODES, "queued", "price")
                .forEach(queued -> assertEquals("held", queued.getString("reason")));
        first.exit(0);
        run(2).exit(0);
        assertEquals("queued", channels.await(2, "lock-won", "price").get(1).getString("reason"));
        channels.await(2, "released", "price");
        awaitIdle();
        assertEquals(2, channels.count("lock-won", "price"));
    }

    /** Do not tag this test as slow: the quick tests must include a takeover. */
    @Test
    @Tag(Leases.EXPIRY)
    void queuedTriggerSurvivesTheLossOfItsReceiverAndTheHolder() throws Exception {
        Node holder = fleet.node("web1");
        Node receiver = fleet.node("web2");
        holder.request("price", "t-1");
        Command first = holder.command("price");
        assertEquals("queued", receiver.request("price", "t-2").getString("event"));
        channels.first("queued", "price");
        fleet.cut(receiver);
        fleet.cut(holder);
        Node last = fleet.node("web3");
        last.command("price").exit(0);
        JsonObject won = last.events().first("lock-won", "price");
        assertEquals("takeover", won.getString("reason"));
        assertEquals("t-2", won.getString("triggerId"));
        last.events().first("released", "price");
        awaitIdle();
        first.exit(143);
    }

    /** Waits for the run with this number, counting from 1, and returns its command. */
    private Command run(int number) throws Exception {
        JsonObject won = channels.await(number, "lock-won", "price").get(number - 1);
        return fleet.node(won.getString("node")).command("price");
    }

    /**
     * Waits until every node has received the run's start. Messages arrive in order, so a node that has rejected a
     * later trigger has also received the earlier event.
     */
    private void awaitDeliveryToAllNodes() throws Exception {
        fleet.trigger("no-such-indexer");
        eventually("all have heard it", () -> channels.count("trigger-rejected", null) >= NODES);
    }

    private void awaitIdle() throws Exception {
        eventually(
                "nothing waits and nothing runs",
                () -> !fleet.probe().hasPendingRun("price")
                        && fleet.probe().command("exists", "indexer_lock:price").equals("0"));
    }
}
