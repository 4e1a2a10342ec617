package io.github.indexercoordinator.indexer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.magento.plan.MagentoPlans;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.testing.FakeSessions;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a shop whose PHP connects to MySQL through a Unix socket, so the node cannot identify its sessions. */
final class SocketShopTest {
    private final VirtualFleet fleet;
    private String host = "localhost";

    SocketShopTest(@TempDir Path folder) {
        fleet = new VirtualFleet(
                folder,
                (root, discover) -> shop(root),
                configuration -> new MagentoPlans(
                        () -> new ShopJobs(configuration, name -> Future.failedFuture("not needed")),
                        Optional.empty(),
                        job -> Future.succeededFuture(false),
                        () -> {},
                        InstantSource.system(),
                        new Random(1)));
        fleet.useDatabase(new FakeSessions() {
            @Override
            public Future<Remaining> kill(Set<Session> own) {
                return Future.succeededFuture(Remaining.NONE);
            }
        });
    }

    private Installation shop(Path root) {
        return new Installation(
                root.resolve("env.php"),
                Optional.of(new Installation.Database(host, "shop", "shop", new Secret(""))),
                "",
                List.of(),
                List.of("bin/magento"),
                Map.of(),
                Map.of("stock", List.of("stock")),
                Map.of(),
                ApplicationLock.ON,
                List.of(),
                List.of());
    }

    private void start(String job) throws Exception {
        fleet.start("""
                magento: { root: . }
                mysql: { required: false }
                lock: { ttl: 15s, heartbeat: 2s, killGrace: 1s }
                jobs:
                  views: { command: [php, update-views.php] }
                  price: { command: [bin/magento, "indexer:reindex", price] }
                  stock: { command: [rebuild-stock] }
                  cron: { command: [bin/magento, "cron:run"] }
                  backup: { command: [backup] }
                """, "web1");
        fleet.trigger("web1", job, "first");
    }

    private void stopNode(String job) {
        Future<Void> stopped = fleet.job("web1", job).stop();
        fleet.job("web1", job).interrupt();
        fleet.command(0).ended(143);
        assertThat(stopped.succeeded()).isTrue();
    }

    private boolean isLocked(String job) {
        return fleet.operations().status(job).result().holder().isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, views, true",
        "localhost:3307, price, true",
        "/run/mysqld.sock, cron, true",
        "localhost, stock, true",
        "localhost, backup, false",
        "127.0.0.1, views, false",
        "localhost.example, views, false"
    })
    void stoppedMagentoJobOnAUnixSocketKeepsItsLockUntilExpiry(String server, String job, boolean keepsLock)
            throws Exception {
        host = server;
        start(job);

        stopNode(job);

        fleet.advanceSeconds(14);
        assertThat(isLocked(job)).isEqualTo(keepsLock);
        fleet.advanceSeconds(2);
        assertThat(isLocked(job)).isFalse();
    }

    @Test
    void stopBetweenPassesReleasesTheLockAtOnce() throws Exception {
        start("views");
        fleet.command(0).print(RunPlan.CONNECTED);
        fleet.command(0).print("[indexer-coordinator-pass:next 0 1 c3RhdGU=]");
        fleet.exit(0, 75);

        stopNode("views");

        assertThat(isLocked("views")).isFalse();
    }

    @Test
    void stoppedJobWithATcpConnectionReleasesItsLockAtOnce() throws Exception {
        start("views");
        fleet.command(0).connect(3306);

        stopNode("views");

        assertThat(isLocked("views")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"137, true", "1, true", "255, false"})
    void passThatDiesOnAUnixSocketFailsTheRun(int exitCode, boolean keepsLock) throws Exception {
        start("views");
        fleet.command(0).print(RunPlan.CONNECTED);

        fleet.exit(0, exitCode);

        assertThat(fleet.runs()).hasSize(1);
        assertThat(fleet.published("released", "outcome")).containsExactly("failed");
        assertThat(isLocked("views")).isEqualTo(keepsLock);
    }
}
