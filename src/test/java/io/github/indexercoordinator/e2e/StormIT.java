package io.github.indexercoordinator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that may publish triggers cannot stop a run by flooding the node with them. */
@Tag("quiet")
final class StormIT {
    private static final int TRIGGERS = 100_000;

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = new Fleet(redis);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void leaseSurvivesAFloodOfIdenticalTriggers() throws Exception {
        storm("'price'", "skipped");
    }

    @Test
    void floodOfDistinctTriggersIsShedAndLeaseSurvives() throws Exception {
        storm("'{\"indexer\":\"price\",\"id\":\"' .. i .. '\"}'", "trigger-rejected");
    }

    /**
     * Publishes a flood of triggers during a run, and checks that the run keeps its lock.
     *
     * @param payload a Lua expression for the i-th message
     * @param expectedEvent the kind of event that the flood must cause
     */
    private void storm(String payload, String expectedEvent) throws Exception {
        Node node = fleet.start("web1", Fleet.settings("6s", "price"));
        node.request("price", "t-1");
        Command command = node.command("price");
        fleet.probe()
                .command(
                        "eval",
                        "for i = 1, ARGV[1] do redis.call('PUBLISH', 'indexer:trigger', %s) end".formatted(payload),
                        0,
                        TRIGGERS);
        node.events().first(expectedEvent, "price");
        int beats = node.events().count("heartbeat", "price");
        node.events().await(beats + 24, "heartbeat", "price"); // longer than the ttl
        assertFalse(command.stopped().isComplete());
        command.exit(0);
        assertEquals("succeeded", node.events().first("released", "price").getString("outcome"));
    }
}
