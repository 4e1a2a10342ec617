package io.github.indexercoordinator.magento.watch;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.config.TlsSettings;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.monitor.status.ViewBacklog.Fault;
import io.github.indexercoordinator.store.link.MysqlAddress;
import io.github.indexercoordinator.store.link.MysqlReads;
import io.github.indexercoordinator.store.link.MysqlSession.Statement;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.StandInShop;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how backlogs, pending changes and faults of views are read from the database of the Magento stand-in. */
@Tag("slow")
final class BacklogsIT {
    private static final String PRICE = "catalog_product_price";

    private final Vertx vertx = Vertx.vertx();
    private boolean held;

    @SuppressWarnings("NullAway.Init") // set before each test
    private StandInShop shop;

    @SuppressWarnings("NullAway.Init") // set before each test
    private MysqlReads reads;

    @BeforeEach
    void open() throws Exception {
        shop = StandInShop.open(MariadbProcess.shared(), "backlog", "m2_", 6379);
        reads = new MysqlReads(
                vertx,
                new MysqlAddress(
                        shop.uri(),
                        () -> "",
                        TlsSettings.STANDARD,
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(60),
                        "test/reads"));
    }

    @AfterEach
    void close() {
        answer(reads.close());
        answer(vertx.close());
    }

    private Map<String, ViewBacklog> readBacklogs() {
        return read().backlogs();
    }

    private Backlogs.Reading read() {
        ShopDatabase database = new ShopDatabase(reads::query, reads::change, "m2_");
        SliceProgress slices = answer(SliceProgress.read(database, Instant.ofEpochSecond(1000)));
        Backlogs backlogs = new Backlogs(database, (indexer, state) -> Future.succeededFuture(held));
        return answer(backlogs.of(Set.of(PRICE, "cataloginventory_stock", "customer_grid"), slices)
                .compose(backlogs::excuseWaits));
    }

    private static Map<String, ViewBacklog> price(long changes, Fault... faults) {
        return Map.of(PRICE, new ViewBacklog(changes, false, List.of(faults)));
    }

    @Test
    void backlogCountsEachChangedEntityOnce() throws Exception {
        assertEquals(price(0), readBacklogs());
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id <= 3");
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 6 WHERE entity_id <= 2");
        assertEquals(price(3), readBacklogs());
        shop.execute("UPDATE @PREFIX@mview_state SET version_id = 3 WHERE view_id = '" + PRICE + "'");
        assertEquals(price(2), readBacklogs());
    }

    @Test
    void changesCountAsWaitingOnlyWhileTheirIndexIsValid() throws Exception {
        assertThat(read().waiting()).isEmpty();
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id <= 3");
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'valid'");
        assertThat(read().waiting()).isEqualTo(Map.of(PRICE, 0L));

        for (String status : List.of("invalid", "working", "suspended")) {
            shop.execute("UPDATE @PREFIX@indexer_state SET status = '%s'".formatted(status));
            assertThat(read().waiting()).as(status).isEmpty();
        }
    }

    @Test
    void viewThatWaitsForTheCatalogIsNeitherStalledNorFarBehind() throws Exception {
        shop.execute("""
                CREATE TABLE @PREFIX@flag SELECT 'indexer_coordinator_waiting' AS flag_code,
                  '{"views": ["catalog_product_price"]}' AS flag_data;
                UPDATE @PREFIX@indexer_state SET status = 'valid';
                INSERT INTO @PREFIX@catalog_product_price_cl (entity_id) SELECT 7 FROM seq_1_to_100000""");

        assertThat(read().waiting()).isEmpty();
        assertThat(readBacklogs()).isEqualTo(Map.of(PRICE, new ViewBacklog(1, true, List.of())));
    }

    @Test
    void recentSliceProgressReplacesTheBacklogCount() throws Exception {
        String record = """
                REPLACE @PREFIX@flag VALUES ('indexer_coordinator_progress',
                  '{"time": %d, "views": {"catalog_product_price": {"remaining": 250000, "seconds": 90}}}')""";
        shop.execute("CREATE TABLE @PREFIX@flag (flag_code VARCHAR(100) PRIMARY KEY, flag_data TEXT)");
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'valid'");

        shop.execute(record.formatted(995));
        assertThat(readBacklogs().values())
                .extracting(backlog -> backlog.text(PRICE))
                .containsExactly("250000 changes behind, about " + TimeText.of(Duration.ofSeconds(90)) + " left");
        assertThat(read().waiting()).isEmpty();

        shop.execute(record.formatted(900));
        assertEquals(price(0), readBacklogs(), "its run was killed");
    }

    @Test
    void cleanedUpChangelogIsNotAFault() throws Exception {
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id <= 3");
        shop.execute("UPDATE @PREFIX@mview_state SET version_id = 3 WHERE view_id = '" + PRICE + "'");
        shop.execute("DELETE FROM @PREFIX@catalog_product_price_cl");
        assertEquals(price(0), readBacklogs());
    }

    @Test
    void viewVersionAheadOfTheChangelogIsAFault() throws Exception {
        shop.execute("UPDATE @PREFIX@mview_state SET version_id = 500 WHERE view_id = '" + PRICE + "'");
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id <= 3");
        assertEquals(price(0, Fault.VERSION_AHEAD), readBacklogs());
    }

    @ParameterizedTest
    @ValueSource(strings = {"working", "suspended"})
    void workingOrSuspendedViewWithoutALockHolderIsAFault(String mark) throws Exception {
        shop.execute("UPDATE @PREFIX@mview_state SET status = '" + mark + "' WHERE view_id = '" + PRICE + "'");
        assertEquals(price(0, Fault.WORKING_ALONE), readBacklogs());
        held = true;
        assertEquals(price(0), readBacklogs());
    }

    @Test
    void abandonedIndexerIsAFaultEvenIfItIsNotOnSchedule() throws Exception {
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'working' WHERE indexer_id = 'customer_grid'");
        assertThat(readBacklogs())
                .hasEntrySatisfying(
                        "customer_grid",
                        backlog -> assertThat(backlog.text("price")).contains("working-alone", "indexer:reset price"));
    }

    @Test
    void changelogWatchReportsOnlyViewsThatARunCanAdvance() throws Exception {
        ShopDatabase database = new ShopDatabase(reads::query, reads::change, "m2_");
        Changelogs changelogs = new Changelogs(InstantSource.system());
        shop.execute("UPDATE @PREFIX@mview_state SET mode = 'enabled'");
        assertThat(answer(changelogs.pending(database))).isEmpty();
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 5 WHERE entity_id = 3");
        assertThat(answer(changelogs.pending(database))).isEqualTo(Map.of(PRICE, 0L));
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'suspended'");
        assertThat(answer(changelogs.pending(database))).isEmpty();
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'working'");
        shop.execute("UPDATE @PREFIX@mview_state SET status = 'suspended'");
        assertThat(answer(changelogs.pending(database))).isEmpty();
    }

    @Test
    void changelogWatchDetectsALateCommit() throws Exception {
        ShopDatabase database = new ShopDatabase(reads::query, reads::change, "m2_");
        Changelogs changelogs = new Changelogs(InstantSource.system());
        shop.execute("INSERT INTO @PREFIX@catalog_product_price_cl (version_id, entity_id) VALUES (9, 1)");
        shop.execute("UPDATE @PREFIX@mview_state SET version_id = 9");
        assertThat(answer(changelogs.pending(database))).isEmpty();
        shop.execute("INSERT INTO @PREFIX@catalog_product_price_cl (version_id, entity_id) VALUES (8, 2)");
        assertThat(answer(changelogs.pending(database))).isEqualTo(Map.of(PRICE, 9L));
    }

    @Test
    void backlogBeyondTheCountLimitIsReportedAsFarBehind() throws Exception {
        shop.execute(
                "INSERT INTO @PREFIX@catalog_product_price_cl (entity_id) SELECT 7 FROM @PREFIX@catalog_product_entity a"
                        + " JOIN @PREFIX@catalog_product_entity b JOIN (SELECT 1 UNION SELECT 2 UNION SELECT 3) AS c");
        assertEquals(Map.of(PRICE, new ViewBacklog(1, true, List.of(Fault.FAR_BEHIND))), readBacklogs());
    }

    @Test
    void missingChangelogDoesNotHideOtherBacklogs() throws Exception {
        shop.execute("UPDATE @PREFIX@mview_state SET mode = 'enabled' WHERE view_id = 'cataloginventory_stock'");
        assertEquals(price(0), readBacklogs());
    }

    @Test
    void viewThatIsNotOnScheduleHasNoBacklog() throws Exception {
        shop.execute("UPDATE @PREFIX@mview_state SET mode = 'disabled'");
        assertEquals(Map.of(), readBacklogs());
    }

    @Test
    void resettingAKilledReindexAlsoResumesItsView() throws Exception {
        shop.execute("UPDATE @PREFIX@indexer_state SET status = 'working'");
        shop.execute("UPDATE @PREFIX@mview_state SET status = 'suspended'");
        StatesInDatabase states = new StatesInDatabase(
                new ShopDatabase(reads::query, reads::change, "m2_", Map.of("customer_grid", "customer_dummy")));
        Map<String, IndexerState> marks =
                answer(states.of(Set.of(PRICE, "customer_grid"))).orElseThrow();
        assertEquals(2, marks.size());
        answer(states.unmark(marks, Map.of()));
        assertEquals(
                List.of("catalog_product_price", "customer_dummy"),
                shop.query("SELECT view_id FROM @PREFIX@mview_state WHERE status = 'idle' ORDER BY view_id"));
        assertEquals("invalid working", shop.state(PRICE) + " " + shop.state("inventory"));
    }

    @Test
    void readQueryRejectsAnUpdateStatement() {
        assertEquals(
                true,
                answer(reads.query(Statement.of("UPDATE m2_mview_state SET version_id = 1"))
                        .transform(result -> Future.succeededFuture(result.failed()))));
    }

    @Test
    void rejectedStatementDoesNotAffectOtherQueries() throws Exception {
        String price = "SELECT price FROM m2_catalog_product_entity WHERE entity_id = 1";
        Future<?> refused = reads.change(Statement.of("UPDATE m2_catalog_product_entity SET price = missing"));
        var waiting = reads.query(Statement.of(price));
        assertEquals(true, answer(refused.transform(result -> Future.succeededFuture(result.failed()))));
        assertEquals(1, answer(waiting).size());
        shop.execute("UPDATE @PREFIX@catalog_product_entity SET price = 77");
        assertEquals(
                77,
                answer(reads.query(Statement.of(price)))
                        .iterator()
                        .next()
                        .getBigDecimal(0)
                        .intValue(),
                "it sees what is new");
    }
}
