package io.github.indexercoordinator.store;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.testing.DocumentedRedisAcl;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.TestLinks;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a process knows of the time since a real Redis may have lost locks. */
@Tag("gate")
final class DataAgeIT {
    private static final Duration OLD = Duration.ofDays(1);
    private static final String WAITS = "waitAfterStart: true";
    private static final String DOES_NOT_WAIT = "waitAfterStart: false";

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close().map(true));
    }

    @ParameterizedTest
    @ValueSource(strings = {WAITS, DOES_NOT_WAIT})
    void flushResetsTheDataAgeButStartsNoWait(String setting) throws Exception {
        try (RedisProcess redis = new RedisProcess().start().backdate()) {
            redis.command(DocumentedRedisAcl.read());
            LockStore store = connect(redis, setting + ", username: coordinator, password: pw");
            assertThat(answer(store.dataAge())).isGreaterThan(OLD);

            long before = System.nanoTime();
            redis.command("FLUSHALL");

            eventually("the health check has created the marker", () -> !"0".equals(redis.command("DBSIZE")));
            assertThat(answer(store.dataAge())).isLessThanOrEqualTo(since(before));
            assertThat(store.timeSinceDataLoss()).isGreaterThan(OLD);
        }
    }

    @Test
    void newNamespaceCountsOnlyTheServersUptime() throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            eventually("Redis is 3 s old", () -> redis.command("INFO").matches("(?s).*uptime_in_seconds:[3-9].*"));

            assertThat(connect(redis, WAITS).timeSinceDataLoss()).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
        }
    }

    @Test
    void restartFromASnapshotResetsTheDataAge(@TempDir Path folder) throws Exception {
        try (RedisProcess redis = new RedisProcess("--dir", folder.toString())) {
            redis.start().backdate().saveAndStop();
            long before = System.nanoTime();
            redis.start();

            assertThat(answer(connect(redis, DOES_NOT_WAIT).dataAge())).isLessThanOrEqualTo(since(before));
        }
    }

    @Test
    void promotionCountsFromItsFirstSightingForEveryLaterProcess() throws Exception {
        try (RedisProcess primary = new RedisProcess().start().backdate();
                RedisProcess replica = new RedisProcess().start()) {
            replica.follow(primary);
            eventually(
                    "the replica is 3 s old", () -> replica.command("INFO").matches("(?s).*uptime_in_seconds:[3-9].*"));
            long before = System.nanoTime();
            replica.command("REPLICAOF", "NO", "ONE");

            LockStore first = connect(replica, DOES_NOT_WAIT);
            assertThat(answer(first.dataAge())).isLessThanOrEqualTo(since(before));
            assertThat(first.timeSinceDataLoss()).isEqualTo(LockStore.FOREVER);

            Duration second = Duration.ofSeconds(1);
            eventually("a second has passed", () -> answer(first.dataAge()).compareTo(second) > 0);
            assertThat(connect(replica, WAITS).timeSinceDataLoss()).isBetween(second, since(before));
        }
    }

    /** Adds a little, because Redis's times are rounded to milliseconds. */
    private static Duration since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime).plusMillis(2);
    }

    private LockStore connect(RedisProcess redis, String settings) throws Exception {
        Configuration configuration = Fleet.configuration(
                "web1", "redis: { uris: ['%s'], commandTimeout: 10s, %s }".formatted(redis.uri(), settings));
        StoreConnections stores = StoreConnections.ofNode(
                vertx,
                configuration,
                SystemBootClock.ofThisHost(),
                new StoreHealth(InstantSource.system(), StoreHealth.Listener.NONE));
        TestLinks.closedWith(vertx, stores, StoreConnections::close);
        answer(stores.redis().connected().map(true));
        return stores.locks().members().get(0).store();
    }
}
