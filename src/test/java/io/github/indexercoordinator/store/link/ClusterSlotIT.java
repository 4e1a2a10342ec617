package io.github.indexercoordinator.store.link;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.DisguisedRedis;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the primary is located in a Redis Cluster that reports no host name for it. */
@Tag("gate")
final class ClusterSlotIT {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void stop() {
        answer(vertx.close());
    }

    @Test
    void unknownEndpointMeansTheSameHostWithTheReportedPort(@TempDir Path folder) throws Exception {
        try (DisguisedRedis redis = DisguisedRedis.withEndpoint(folder, "$-1\r\n")) {
            assertThat(primaryOf(redis)).isEqualTo(redis.directUri());
        }
    }

    @Test
    void singleServerClusterKeepsItsForwardedPort(@TempDir Path folder) throws Exception {
        try (DisguisedRedis redis = DisguisedRedis.withEndpoint(folder, "$0\r\n\r\n")) {
            assertThat(primaryOf(redis)).isEqualTo(redis.uri());
        }
    }

    private String primaryOf(DisguisedRedis redis) {
        RedisAddress address = RedisAddress.of(redis.uri(), Duration.ofSeconds(30), "test/slot");
        return answer(new ClusterSlot(List.of(address), "key").locate(vertx)).uri();
    }
}
