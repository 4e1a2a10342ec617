package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** A run whose lock was revoked is stopped by its node, and no node repeats it. */
@Tag("gate")
final class RevokeIT {
    private static final String KEY = "indexer_lock:price";

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start(TestInfo test) throws Exception {
        redis.start();
        fleet = new Fleet(redis, Duration.ofSeconds(2));
        fleet.start(3, Fleet.settings(Leases.ttl(test, "3s"), "price"));
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void revokedLockIsFreeOnceTheHoldersProcessesHaveExited() throws Exception {
        fleet.trigger("price", "t-1");
        Node holder = fleet.holder("price");
        Command command = holder.command("price");
        eventually("the others have skipped it", () -> fleet.count("skipped", "price") == 2);
        revoke(other(holder));
        assertEquals("revoked", holder.events().first("lock-lost", "price").getString("cause"));
        answer(command.stopped());
        assertTrue(fleet.probe().command("get", KEY).startsWith("revoked:"), "the command is still running");
        command.exit(143);
        assertEquals("lock-lost", holder.events().first("released", "price").getString("outcome"));
        assertEquals("null", fleet.probe().command("get", KEY));
        assertRevokedRunIsNotRepeated();
    }

    @Test
    @Tag(Leases.EXPIRY)
    void revokedRunOfADeadNodeIsNotTakenOver() throws Exception {
        fleet.trigger("price", "t-1");
        Node holder = fleet.holder("price");
        Command command = holder.command("price");
        eventually("the others have skipped it", () -> fleet.count("skipped", "price") == 2);
        fleet.cut(holder);
        // Extends the lock, so that it cannot expire before the revocation on a slow machine.
        assertEquals("1", fleet.probe().command("pexpire", KEY, "60000"));
        revoke(other(holder));
        fleet.probe().command("pexpire", KEY, "3000");
        answer(command.stopped());
        command.exit(143);
        assertRevokedRunIsNotRepeated();
    }

    private Node other(Node holder) {
        return fleet.node(holder.name().equals("web1") ? "web2" : "web1");
    }

    private static void revoke(Node node) throws Exception {
        JsonObject answer = new JsonObject(node.httpWithToken("DELETE", "/api/locks/price"));
        assertTrue(answer.getBoolean("revoked"), answer::encode);
        assertEquals(
                "http@127.0.0.1", node.events().first("lock-revoked", "price").getString("by"));
    }

    /** Checks that the revoked run is not repeated: the next run comes from a new trigger. */
    private void assertRevokedRunIsNotRepeated() throws Exception {
        eventually(
                "the lock is free", () -> fleet.probe().command("exists", KEY).equals("0"));
        assertEquals("revoked", fleet.probe().outcome("price"));
        fleet.trigger("price", "t-2");
        Node next = fleet.holder("price");
        next.command("price").exit(0);
        eventually("it has ended", () -> fleet.probe().outcome("price").equals("succeeded"));
        assertEquals(
                List.of("t-1", "t-2"),
                fleet.events("lock-won", "price").stream()
                        .map(won -> won.getString("triggerId"))
                        .sorted()
                        .toList());
    }
}
