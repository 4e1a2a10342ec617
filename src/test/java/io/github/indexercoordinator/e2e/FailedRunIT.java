package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cause of a failed run can be read on every node. */
final class FailedRunIT {
    private static final String SETTINGS = Fleet.settings("30s", "price");

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = Fleet.withLongTimeout(redis);
        fleet.start(2, SETTINGS);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void outputOfAFailedRunIsReadableOnAnotherNode() throws Exception {
        fleet.trigger("price", "t-1");
        Node holder = fleet.holder("price");
        String path = fail(holder, "with not-a-secret: SQLSTATE[HY000] gone away");

        Node other = fleet.node(holder.name().equals("web1") ? "web2" : "web1");
        eventually("the output is there", () -> other.httpWithToken("GET", path).startsWith("with"));
        assertEquals("with ***: SQLSTATE[HY000] gone away\n", other.httpWithToken("GET", path));
        assertEquals(401, other.http("GET", path).statusCode());
    }

    @Test
    void consecutiveFailuresAreCountedUntilARunSucceeds() throws Exception {
        for (int i = 1; i <= 3; i++) {
            int times = i;
            fleet.trigger("price", "t-" + i);
            fail(fleet.holder("price"), "SQLSTATE[HY000] gone away " + i);
            eventually(i + " have failed", () -> times == last().getInteger("failures", 0));
        }
        assertEquals("SQLSTATE[HY000] gone away 3", last().getString("error"));

        fleet.trigger("price", "t-4");
        fleet.holder("price").command("price").exit(0);
        eventually("none has", () -> "succeeded".equals(last().getString("outcome")));
        assertEquals(0, last().getInteger("failures", 0));
    }

    private JsonObject last() throws Exception {
        return fleet.probe().ledger("price").getJsonObject("last");
    }

    @Test
    void outputThatRedisRejectedIsStoredLater() throws Exception {
        fleet.trigger("price", "t-1");
        Node holder = fleet.holder("price");
        String key = "indexer:history:outputs:price";
        fleet.probe().command("set", key, "in the way");
        fail(holder, "gone away");
        fleet.probe().command("del", key);

        fleet.trigger("price", "t-2");
        fleet.holder("price").command("price").exit(0);
        eventually(
                "the output is there", () -> fleet.probe().command("xlen", key).equals("1"));
    }

    @CanIgnoreReturnValue
    private String fail(Node holder, String line) throws Exception {
        Command command = holder.command("price");
        command.print(line);
        command.exit(1);
        String run = holder.events().first("released", "price").getString("runId");
        return "/api/runs/" + run + "/output?indexer=price";
    }
}
