package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CurrentStatus;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two fleets on one Redis that differ only in their database numbers, and so share all channels. */
@SuppressWarnings("NullAway.Init") // set before each test
@Tag("gate")
final class RedisDatabasesIT {
    private static final String SETTINGS = Fleet.settings("10s", "price", "stock");

    private final RedisProcess redis = new RedisProcess();
    private Fleet fleet;
    private Node production;
    private Node staging;

    @BeforeEach
    void start() throws Exception {
        fleet = Fleet.withLongTimeout(redis.start());
        production = fleet.start("production", 5, SETTINGS);
        staging = fleet.start("staging", 6, SETTINGS);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void triggerThatNamesARedisDatabaseReachesOnlyThatFleet() throws Exception {
        fleet.trigger("{\"indexer\": \"price\", \"redisDatabase\": 6}");
        fleet.trigger("stock");

        staging.events().first("lock-won", "price");
        staging.events().first("lock-won", "stock");
        production.events().first("lock-won", "stock");
        assertThat(production.request("price", "own").getString("event")).isEqualTo("lock-won");
    }

    @Test
    void eventsFromAnotherRedisDatabaseOnlyOpenAMismatchProblem() throws Exception {
        EventLog channels = ChannelLog.on(new RespConnection(redis.port()));

        staging.request("price", "first");
        staging.request("price", "second");
        staging.command("price").exit(0);

        for (String event : List.of("lock-won", "skipped", "released")) {
            assertThat(channels.first(event, "price").getInteger("redisDatabase"))
                    .isEqualTo(6);
        }
        pollSlowly(
                "production has a problem", () -> get(production, "/api/status").contains("database-mismatch"));
        assertThat(new JsonObject(get(production, "/api/status"))
                        .getJsonArray("problems")
                        .encode())
                .contains("Redis database 6", "namespace");
        assertThat(get(production, "/api/history?skips=true")).doesNotContain("staging");
        assertThat(CurrentStatus.read(() -> get(staging, "/api/status")).encode())
                .doesNotContain("database-mismatch");
        assertThat(get(staging, "/api/history?skips=true"))
                .containsOnlyOnce("\"skipped\"")
                .doesNotContain("redisDatabase");
    }

    private static String get(Node node, String path) throws Exception {
        return node.http("GET", path).body();
    }
}
