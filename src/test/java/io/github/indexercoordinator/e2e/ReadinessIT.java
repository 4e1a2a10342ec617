package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A starting node is not ready while it could still miss a trigger on a healthy server. */
@Tag("gate")
final class ReadinessIT {
    @Test
    void nodeWaitsForItsSubscriptionOnTheSlowestRedlockServer(@TempDir Path folder) throws Exception {
        try (RedisProcess first = new RedisProcess().start();
                RedisProcess second = new RedisProcess().start();
                RedisProcess slow = new RedisProcess().start()) {
            slow.freeze();
            RealNode node = RealNode.start("web1", folder, """
                    redis: { topology: redlock, uris: ["%s", "%s", "%s"], commandTimeout: 2m }
                    lock: { ttl: 10m }
                    """.formatted(first.uri(), second.uri(), slow.uri()));
            try (CoordinatorProcess process = node.process()) {
                pollSlowly(
                        "two servers have confirmed the subscription",
                        () -> process.out().split("listening for triggers", -1).length == 3);

                assertThat(retryUntilSuccess(() -> node.http("GET", "/health/ready"))
                                .body())
                        .contains("the subscription to the trigger channel is not confirmed");

                slow.thaw();
                node.awaitReady();
                assertThat(slow.command("PUBLISH", Fleet.TRIGGERS, "price")).isEqualTo("1");
            }
        }
    }
}
