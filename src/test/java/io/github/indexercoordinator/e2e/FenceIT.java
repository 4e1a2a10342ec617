package io.github.indexercoordinator.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every run gets a higher fencing token than all earlier runs of its job. */
final class FenceIT {
    // Far ahead of any server's clock, so that later tokens must come from the value that the nodes remember.
    private static final long STORED = 9_000_000_000_000_000L;

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);
    private List<Node> nodes = List.of();

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = Fleet.withLongTimeout(redis);
        nodes = fleet.start(2, Fleet.settings("10s", "price"));
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void fencingTokensKeepGrowingAfterTheStoreLosesItsData() throws Exception {
        fleet.probe().setLedger("price", new JsonObject().put("fence", STORED));
        long first = run(nodes.get(0), nodes.get(1), "lock-won");
        long second = run(nodes.get(1), nodes.get(0), "lock-won");
        fleet.probe().command("flushall");
        long third = run(nodes.get(0), nodes.get(1), "queued");
        assertTrue(STORED < first && first < second && second < third, first + " " + second + " " + third);
    }

    /**
     * Runs the job on {@code runner}, and returns the run's fencing token. {@code other} sees the token when its own
     * trigger is skipped.
     */
    private static long run(Node runner, Node other, String decision) throws Exception {
        int before = runner.events().count("released", "price");
        JsonObject reply = runner.request("price", "t-" + before + runner.name());
        assertEquals(decision, reply.getString("event"));
        JsonObject won = runner.events().await(before + 1, "lock-won", "price").get(before);
        assertEquals("held", other.request("price").getString("reason"));
        runner.command("price").exit(0);
        runner.events().await(before + 1, "released", "price");
        return won.getLong("fence");
    }
}
