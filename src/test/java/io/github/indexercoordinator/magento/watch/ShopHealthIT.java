package io.github.indexercoordinator.magento.watch;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.StandInShop;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When an invalid index becomes a problem. */
@Tag("gate")
final class ShopHealthIT {
    private static final String RULE = "catalogrule_rule";

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @ParameterizedTest
    @CsvSource({"invalid, 5, false", "invalid, 11, true", "working, 11, true", "valid, 11, false"})
    void rebuildThatFailsEveryMinuteIsReportedAfterTen(String status, int minutes, boolean open, @TempDir Path folder)
            throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("jobs: { %s: {} }".formatted(RULE), "web1");
        for (int run = 0; run < minutes; run++) {
            fleet.trigger("web1", RULE, "attempt-" + run);
            fleet.exit(run, 1);
            fleet.advanceSeconds(60);
        }
        Instant now = fleet.wallClock().instant();
        StandInShop shop = StandInShop.open(MariadbProcess.shared(), "health", "m2_", 1);
        shop.tell("UPDATE m2_indexer_state SET status = '%s', updated = '%s' WHERE indexer_id = '%s'"
                .formatted(status, now.toString().replaceAll("[TZ]", " ").trim(), RULE));
        MysqlReads reads = new MysqlReads(
                vertx,
                new MysqlAddress(
                        shop.uri(),
                        () -> "",
                        TlsSettings.STANDARD,
                        Duration.ofSeconds(5),
                        Duration.ofMinutes(1),
                        "test"));
        ShopHealth health = new ShopHealth(
                new ShopJobs(fleet.configuration("web1"), fleet.operations()::status),
                Optional.of(new ShopDatabase(reads::query, reads::change, "m2_")),
                Duration.ofMinutes(3));

        assertThat(answer(health.read(now)))
                .filteredOn(problem -> problem.is(ProblemKind.INDEX_INVALID))
                .hasSize(open ? 1 : 0);
    }
}
