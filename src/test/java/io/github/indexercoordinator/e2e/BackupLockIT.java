package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs three nodes with default timeouts while a backup holds MySQL's global read lock. {@code -Dbackup.seconds=300}
 * holds the lock for longer.
 */
@Tag("slow")
final class BackupLockIT {
    private static final Duration LOCKED_FOR = Duration.ofSeconds(Long.getLong("backup.seconds", 8));
    private static final int NODES = 3;
    private static final int SESSIONS_PER_NODE = 2;

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB", "MySQL 8.4"})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void mysqlSessionsStayBoundedAndTriggersWaitDuringABackupLock(String product) throws Exception {
        try (MariadbProcess server = product.equals("MariaDB") ? new MariadbProcess() : MariadbProcess.mysql84();
                RedisProcess redis = new RedisProcess().start();
                MysqlProbe backup = new MysqlProbe(vertx, server.start().uri("shop"))) {
            Fleet fleet = new Fleet(redis);
            try {
                List<Node> nodes = fleet.start(
                        NODES,
                        "mysql: { uri: '%s' }%n".formatted(server.uri("shop"))
                                + Fleet.settings("10s", "price", "long"));
                awaitMysqlGauge(nodes, 1);
                nodes.get(0).request("long", "before");
                backup.query("FLUSH TABLES WITH READ LOCK");
                awaitMysqlGauge(nodes, 0);
                long recoveries = mysqlRecoveries(nodes);

                int peak = peakSessionsWhileTriggering(nodes, backup);

                System.out.printf("%s: at most %d sessions%n", product, peak);
                assertThat(fleet.count("lock-won", "price")).isZero();
                // A session that is being closed can still be listed together with its replacement.
                assertThat(peak).isLessThanOrEqualTo(NODES * (SESSIONS_PER_NODE + 1));
                assertThat(mysqlRecoveries(nodes)).isEqualTo(recoveries);
                backup.query("UNLOCK TABLES");
                awaitMysqlGauge(nodes, 1);
                eventually("the queued run has started", () -> fleet.count("lock-won", "price") == 1);
                assertThat(fleet.count("lock-lost", "long")).isZero();
            } finally {
                fleet.stop();
            }
        }
    }

    private static int peakSessionsWhileTriggering(List<Node> nodes, MysqlProbe backup) throws Exception {
        long end = System.nanoTime() + LOCKED_FOR.toNanos();
        EventLog holder = nodes.get(0).events();
        int peak = 0;
        for (int round = 0; System.nanoTime() < end; round++) {
            JsonObject decision = nodes.get(round % NODES).request("price", "round-" + round);
            assertThat(decision.getString("event")).as(decision.encode()).isEqualTo("queued");
            peak = Math.max(peak, backup.otherSessions().size());
            holder.await(holder.count("heartbeat", "long") + 2, "heartbeat", "long");
        }
        return peak;
    }

    private static long mysqlRecoveries(List<Node> nodes) {
        return nodes.stream()
                .flatMap(node -> node.events().of("store-up", null).stream())
                .filter(event -> event.getString("store").equals("mysql"))
                .count();
    }

    private static void awaitMysqlGauge(List<Node> nodes, int value) throws Exception {
        String sample = "indexer_store_up{store=\"mysql\"} " + value;
        for (Node node : nodes) {
            eventually(sample, () -> node.http("GET", "/metrics").body().contains(sample));
        }
    }
}
