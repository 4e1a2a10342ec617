package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.RedisProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fleet remembers a node that has died, and forgets one that was stopped. */
@Tag("gate")
final class GoneNodeIT {
    private static final String NODES = "indexer:history:records:node";

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = Fleet.withLongTimeout(redis);
        fleet.start(3, Fleet.settings("30s", "price"));
        eventually("all are known", () -> fleet.probe().command("hlen", NODES).equals("3"));
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void deadNodeIsReportedAsGoneButAStoppedNodeIsNot() throws Exception {
        fleet.stop(fleet.node("web3"));
        fleet.cut(fleet.node("web2"));

        // A record's age follows from its remaining lifetime, so this dates web2's last heartbeat back by a minute.
        String[] record = fleet.probe().command("hget", NODES, "web2").split(" ", 3);
        record[1] = Long.toString(Long.parseLong(record[1]) - 60_000);
        fleet.probe().command("hset", NODES, "web2", String.join(" ", record));
        Node fresh = fleet.deploy("web4", Fleet.settings("30s", "price"));
        eventually(
                "it is missed on the dashboard",
                () -> fresh.http("GET", "/api/locks").body().contains("\"node\":\"web2\",\"goneSince\""));
        eventually(
                "it is missed in the metrics",
                () -> fresh.http("GET", "/metrics").body().contains("indexer_nodes_gone 1.0"));
        assertThat(fresh.http("GET", "/api/locks").body()).doesNotContain("web3");
    }
}
