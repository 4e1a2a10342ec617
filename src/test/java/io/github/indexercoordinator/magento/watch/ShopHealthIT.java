package io.github.indexercoordinator.magento.watch;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.StandInShop;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an invalid index is reported as a problem. */
@Tag("gate")
final class ShopHealthIT {
    private static final String RULE = "catalogrule_rule";

    private final Vertx vertx = Vertx.vertx();
    private final StandInShop shop;

    ShopHealthIT() throws Exception {
        shop = StandInShop.open(MariadbProcess.shared(), "health", "m2_", 1);
    }

    @AfterEach
    void close() {
        answer(vertx.close());
    }

    @ParameterizedTest
    @CsvSource({"invalid, 5, false", "invalid, 11, true", "working, 11, true", "valid, 11, false"})
    void rebuildThatFailsEveryMinuteIsReportedAfterTenMinutes(
            String status, int minutes, boolean open, @TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("jobs: { %s: {} }".formatted(RULE), "web1");
        for (int run = 0; run < minutes; run++) {
            fleet.trigger("web1", RULE, "attempt-" + run);
            fleet.exit(run, 1);
            fleet.advanceSeconds(60);
        }
        mark(RULE, status, fleet);

        assertThat(invalidIndexes(fleet)).hasSize(open ? 1 : 0);
    }

    /**
     * An invalid index is not reported while it waits for the rebuild of a related index, unless its job is disabled.
     *
     * @param idleMinutes the time since the other job's run ended, or null while that run is in progress
     */
    @ParameterizedTest
    @CsvSource({
        "catalog_product_category, catalog_product_attribute, , true, false",
        "catalog_product_category, catalog_product_attribute, 1, true, false",
        "catalog_product_category, catalog_product_attribute, 4, true, true",
        "catalog_product_category, catalog_product_attribute, , false, true",
        "catalog_product_attribute, catalog_product_category, , true, false",
        "catalog_product_price, catalog_product_attribute, , true, true"
    })
    void invalidIndexIsNotReportedWhileItWaitsForARelatedRebuild(
            String other,
            String index,
            @Nullable Integer idleMinutes,
            boolean enabled,
            boolean open,
            @TempDir Path folder)
            throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        fleet.start("""
                jobs:
                  %1$s: { command: [bin/magento, "indexer:reindex", %1$s] }
                  %2$s: { command: [bin/magento, "indexer:reindex", %2$s], enabled: %3$s }
                """.formatted(other, index, enabled), "web1");
        mark(index, "invalid", fleet);
        fleet.trigger("web1", other, "long");
        mark(other, "valid", fleet);
        fleet.advanceSeconds(11 * 60);
        if (idleMinutes != null) {
            fleet.exit(0, 0);
            fleet.advanceSeconds(idleMinutes * 60);
        }

        assertThat(invalidIndexes(fleet)).hasSize(open ? 1 : 0);
    }

    private void mark(String index, String status, VirtualFleet fleet) throws Exception {
        String now =
                fleet.wallClock().instant().toString().replaceAll("[TZ]", " ").trim();
        shop.execute("UPDATE m2_indexer_state SET status = '%s', updated = '%s' WHERE indexer_id = '%s'"
                .formatted(status, now, index));
    }

    @ParameterizedTest
    @ValueSource(strings = {"o'brien", "partner_feed\\"})
    void stateOfAnIndexerWithAnyIdIsReadAndReset(String id) throws Exception {
        shop.execute("INSERT INTO m2_indexer_state (indexer_id, status, updated) VALUES (X'%s', 'working', NOW())"
                .formatted(HexFormat.of().formatHex(id.getBytes(UTF_8))));
        StatesInDatabase states = new StatesInDatabase(database());

        answer(states.unmark(answer(states.readIndexers(Set.of(id, RULE))), Map.of()));
        assertThat(answer(states.readIndexers(Set.of(id))).values())
                .singleElement()
                .matches(IndexerState::invalid);

        shop.execute("UPDATE m2_indexer_state SET status = 'valid'");
        answer(states.invalidate(List.of(id), List.of("valid")));
        assertThat(shop.query("SELECT COUNT(*) FROM m2_indexer_state WHERE status = 'invalid'"))
                .containsExactly("1");
    }

    private ShopDatabase database() {
        MysqlReads reads = new MysqlReads(
                vertx,
                new MysqlAddress(
                        shop.uri(),
                        () -> "",
                        TlsSettings.STANDARD,
                        Duration.ofSeconds(5),
                        Duration.ofMinutes(1),
                        "test"));
        return new ShopDatabase(reads::query, reads::change, "m2_");
    }

    private List<Problem> invalidIndexes(VirtualFleet fleet) throws Exception {
        ShopHealth health = new ShopHealth(
                new ShopJobs(fleet.configuration("web1"), fleet.operations()::status),
                Optional.of(database()),
                Duration.ofMinutes(3));
        return answer(health.read(fleet.wallClock().instant())).stream()
                .filter(problem -> problem.is(ProblemKind.INDEX_INVALID))
                .toList();
    }
}
