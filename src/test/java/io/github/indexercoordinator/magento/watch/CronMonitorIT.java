package io.github.indexercoordinator.magento.watch;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.github.indexercoordinator.store.records.MemoryRecordStore;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.StandInShop;
import io.github.indexercoordinator.testing.UnusedRedis;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests cron monitors that read a {@code cron_schedule} table in MariaDB and share one record store. */
@Tag("gate")
final class CronMonitorIT {
    private final Vertx vertx = Vertx.vertx();
    private final SharedRecords records =
            new SharedRecords(List.of(new MemoryRecordStore(() -> System.currentTimeMillis() * 1000)), 1);
    private final Path root;
    private final StandInShop shop;
    private final MysqlReads reads;
    private final Configuration configuration;
    private volatile boolean reachable = true;

    CronMonitorIT(@TempDir Path root) throws Exception {
        this.root = root;
        shop = StandInShop.open(MariadbProcess.shared(), "cron_monitor", "m2_", 6379);
        reads = new MysqlReads(
                vertx,
                new MysqlAddress(
                        shop.uri(),
                        () -> "",
                        TlsSettings.STANDARD,
                        Duration.ofSeconds(20),
                        Duration.ofSeconds(60),
                        "test/reads"));
        Files.writeString(
                Files.createDirectories(root.resolve("app/etc")).resolve("env.php"),
                "<?php return ['MAGE_MODE' => 'default'];");
        Files.writeString(Files.createDirectories(root.resolve("bin")).resolve("magento"), "");
        MagentoInstallations installations = new MagentoInstallations(Map.of(), "no-php", root, false);
        configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, root, List.of(), () -> "web1", installations)
                .load(Files.writeString(root.resolve("node.yaml"), """
                    magento: { root: ., monitorCron: true, ignoreCronJobs: ["noisy_*"] }
                    indexers: { a: {} }
                    """));
    }

    @AfterEach
    void close() {
        answer(reads.close());
        answer(vertx.close());
    }

    /** Creates a monitor that polls only when the test calls {@code poll}. */
    private CronMonitor newNode() {
        CronMonitor monitor = new CronMonitor(
                () -> configuration,
                Optional.of(new ShopDatabase(
                        sql -> reachable ? reads.query(sql) : Future.failedFuture("unreachable"),
                        reads::change,
                        "m2_")),
                records,
                name -> Future.succeededFuture(new LockStatus(name, Ledger.NONE, 0, Map.of(), Map.of(), Map.of())),
                text -> text.replace("hunter2", "***"));
        monitor.init(vertx, vertx.getOrCreateContext());
        return monitor;
    }

    private static List<Problem> poll(CronMonitor monitor) {
        answer(monitor.poll().mapEmpty());
        return monitor.faults().orElseThrow();
    }

    private void insert(String job, String status, int... minutesAgo) throws Exception {
        for (int minutes : minutesAgo) {
            String time = "NOW() - INTERVAL " + minutes + " MINUTE";
            shop.execute("INSERT INTO @PREFIX@cron_schedule (job_code, status, messages, scheduled_at, executed_at)"
                    + " VALUES ('%s', '%s', 'password hunter2 refused\\n#0 trace', %s, %s)"
                            .formatted(job, status, time, status.matches("missed|pending") ? "NULL" : time));
        }
    }

    @Test
    void restartedNodeRemembersACronSuccessWhoseRowWasDeleted() throws Exception {
        insert("mail", "error", 5, 4, 3);
        insert("noisy_feed", "error", 5, 4, 3);
        CronMonitor first = newNode();
        assertThat(poll(first)).singleElement().satisfies(fault -> {
            assertThat(fault.subject()).isEqualTo("mail");
            assertThat(fault.output()).isEqualTo("password *** refused");
        });

        insert("mail", "success", 2);
        assertThat(poll(newNode())).isEmpty();
        shop.execute("DELETE FROM @PREFIX@cron_schedule WHERE status = 'success'");
        assertThat(poll(newNode())).isEmpty();
        assertThat(poll(first)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"+09:00", "-08:00"})
    void cronStallIsFoundInAnyTimeZone(String zone) throws Exception {
        answer(reads.change(Statement.of("SET time_zone = '" + zone + "'")));
        insert("mail", "running", 16);
        insert("mail", "pending", 1, -1);
        insert("wrong_clock", "success", -600);
        assertThat(poll(newNode())).extracting(Problem::subject).containsExactly("cron");
        insert("mail", "success", 10);
        assertThat(poll(newNode())).isEmpty();
    }

    @Test
    void maintenanceModeOnOneNodeSuppressesTheCronStallOnAllNodes() throws Exception {
        insert("mail", "success", 30);
        Path flag =
                Files.createFile(Files.createDirectories(root.resolve("var")).resolve(".maintenance.flag"));
        assertThat(poll(newNode())).isEmpty();
        Files.delete(flag);
        assertThat(poll(newNode())).isEmpty();
    }

    @Test
    void missedJobIsFoundInALargeTable() throws Exception {
        shop.execute("INSERT INTO @PREFIX@cron_schedule (job_code, status, scheduled_at)"
                + " SELECT 'odd job', 'missed', NOW() - INTERVAL (30000 - seq) MINUTE FROM seq_1_to_30000");
        assertThat(poll(newNode())).extracting(Problem::subject).containsExactly("odd_job");
    }

    @Test
    void unreadableCronTableResolvesNoProblem() throws Exception {
        CronMonitor monitor = newNode();
        assertThat(poll(monitor)).isEmpty();
        insert("mail", "error", 5, 4, 3);
        assertThat(poll(monitor)).hasSize(1);

        reachable = false;
        answer(monitor.poll().otherwiseEmpty());
        assertThat(monitor.faults()).isEmpty();

        reachable = true;
        shop.execute("DROP TABLE @PREFIX@cron_schedule");
        assertThat(poll(monitor)).extracting(Problem::subject).containsExactly("cron_schedule", "mail");
    }
}
