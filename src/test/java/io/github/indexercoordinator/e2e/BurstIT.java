package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node loses no trigger of a burst while the lock stores respond. */
@Tag("slow")
@Tag("quiet")
final class BurstIT {
    private static final int JOBS = 100;
    private static final int IN_FLIGHT = 500;
    private static final String NO_REDIS = "redis: { topology: none }\n";

    @ParameterizedTest
    @ValueSource(strings = {"redis", "mysql", "both"})
    void burstOfTenThousandTriggersIsFullyConfirmed(String stores) throws Exception {
        try (RedisProcess redis = new RedisProcess();
                MariadbProcess mysql = new MariadbProcess()) {
            String settings = NO_REDIS;
            if (!stores.equals("mysql")) {
                redis.start();
                settings = "redis: { waitAfterStart: false, uris: ['%s'] }%n".formatted(redis.uri());
            }
            if (!stores.equals("redis")) {
                settings += mysqlAt(mysql.start().port());
            }
            assertAllDecided(settings, 10_000, () -> {});
        }
    }

    @Test
    void burstOfTriggersIsConfirmedDespiteMysqlLatency() throws Exception {
        try (MariadbProcess mysql = new MariadbProcess().start();
                FaultProxy proxy = new FaultProxy("127.0.0.1", mysql.port())) {

            assertAllDecided(NO_REDIS + mysqlAt(proxy.port()), JOBS, () -> proxy.setLatency(Duration.ofMillis(8)));
        }
    }

    /** Creates the database, and returns the {@code mysql} settings for it. */
    private static String mysqlAt(int port) throws Exception {
        String uri = MariadbProcess.uri(port, "burst");
        Vertx vertx = Vertx.vertx();
        try (MysqlProbe admin = new MysqlProbe(vertx, uri)) {
            admin.query("CREATE DATABASE IF NOT EXISTS burst");
        } finally {
            vertx.close().await();
        }
        return "mysql: { uri: '%s' }%n".formatted(uri);
    }

    private static void assertAllDecided(String stores, int triggers, Runnable whenReady) throws Exception {
        String jobs = IntStream.range(0, JOBS)
                .mapToObj("job%d: { command: ['true'] }"::formatted)
                .collect(Collectors.joining(", "));
        Node node = new Node(Fleet.configuration("web1", stores + "jobs: { " + jobs + " }"));
        try {
            node.working(command -> command.exit(0));
            node.deploy();
            node.awaitReady();
            whenReady.run();
            Semaphore inFlight = new Semaphore(IN_FLIGHT);
            List<Future<JsonObject>> decisions = new ArrayList<>();
            for (int i = 0; i < triggers; i++) {
                inFlight.acquire();
                decisions.add(node.send("job" + i % JOBS, "t" + i).onComplete(decided -> inFlight.release()));
            }
            inFlight.acquire(IN_FLIGHT);

            assertThat(Future.all(decisions).await().<JsonObject>list())
                    .filteredOn(decision -> !TriggerDecisions.confirms(decision))
                    .isEmpty();
        } finally {
            node.stop();
        }
    }
}
