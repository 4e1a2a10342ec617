package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.RedisProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Redis that stays connected but rejects lock operations. */
@Tag("slow")
final class RedisRefusalIT {
    @ParameterizedTest
    @CsvSource({
        "CONFIG SET maxmemory 1, CONFIG SET maxmemory 0, false",
        "CONFIG SET min-replicas-to-write 1, CONFIG SET min-replicas-to-write 0, false",
        "ACL SETUSER default -expire, ACL SETUSER default +expire, true",
    })
    void redisThatRejectsWritesCountsAsDownUntilItAcceptsThem(String fault, String repair, boolean running)
            throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            Fleet fleet = new Fleet(redis);
            try {
                Node node = fleet.start("web1", Fleet.settings("30s", "price", "stock"));
                if (running) {
                    node.request("price", "t-1");
                }
                redis.command(fault.split(" ", -1));
                eventually("not ready", () -> node.http("GET", "/health/ready").statusCode() == 503);
                eventually(
                        "published",
                        () -> node.events().of("store-down", null).toString().contains("rejects lock operations"));
                redis.command(repair.split(" ", -1));
                node.awaitReady();
                assertThat(node.request("stock", "t-2").getString("event")).isEqualTo("lock-won");
                assertThat(redis.command("KEYS", "*probe*")).isEqualTo("[]");
            } finally {
                fleet.stop();
            }
        }
    }
}
