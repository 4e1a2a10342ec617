package io.github.indexercoordinator.node;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.store.StoreConnections;
import io.github.indexercoordinator.store.StoreHealth;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreReconnectIT {
    @Test
    void storeReconnectsAlthoughItsListenerThrows(@TempDir Path folder) throws Exception {
        StoreHealth health = new StoreHealth(Clock.systemUTC(), new StoreHealth.Listener() {
            @Override
            public void down(String store, String error) {
                throw new IllegalStateException("the listener is not ready");
            }
        });
        Vertx vertx = Vertx.vertx();
        try (RedisProcess redis = new RedisProcess()) {
            Path file = Files.writeString(
                    folder.resolve("c.yaml"), "redis: { waitAfterStart: false, uris: ['" + redis.uri() + "'] }");
            Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
            StoreConnections stores =
                    StoreConnections.ofNode(vertx, configuration, SystemBootClock.ofThisHost(), health);
            eventually(
                    "the first attempt fails",
                    () -> health.firstAttempt("redis").failed());

            redis.start();

            eventually("the store is up", Duration.ofSeconds(20), () -> !health.isDown("redis"));
            answer(stores.close());
        } finally {
            answer(vertx.close());
        }
    }
}
