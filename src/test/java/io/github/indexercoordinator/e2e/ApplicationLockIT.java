package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests nodes and CLI commands while a manual reindex holds Magento's application lock. */
@Tag("slow")
final class ApplicationLockIT extends ApplicationLockFixture {
    @ParameterizedTest
    @CsvSource({"db, ''", "db, shop's", "file, ''"})
    void manualRebuildIsReportedWithoutAdviceToResetTheIndexer(String provider, String prefix) throws Exception {
        shop.set("lock-provider", provider);
        shop.set("lock-prefix", prefix);
        startSettledNode();
        run(0, "trigger --wait index_cron");
        holdManualRebuild(PRICE);

        assertThat(run(0, "status"))
                .contains("another process is rebuilding it")
                .doesNotContain("reset");
        assertThat(run(75, "reindex " + PRICE))
                .contains("another process is rebuilding " + PRICE)
                .doesNotContain("reset");
        try (CoordinatorProcess doctor = start("doctor")) {
            var unused = doctor.exitCode();
            assertThat(doctor.out()).contains("magento").doesNotContain("indexer:reset");
        }
    }

    @Test
    void reindexWaitsForTheApplicationLockAndItsDeferredRunStartsNoDependent() throws Exception {
        // This password is a substring of the run's detail, magento-locked, which must not be masked.
        reconfigure("indexers:", "defaults: { env: { DB_PASSWORD: magento-lock } }\nindexers:");
        reconfigure("[sh, nightly]", "['true'], after: [" + SEARCH + "]");
        Node node = startNode();
        holdManualRebuild(PRICE);

        try (CoordinatorProcess reindex = start("reindex " + SEARCH)) {
            eventually(
                    "it says why it waits",
                    () -> reindex.out().contains("which holds the application lock of " + PRICE));
            JsonObject deferred = node.events().first("released", SEARCH);
            assertThat(deferred.getMap())
                    .containsEntry("outcome", "deferred")
                    .containsEntry("detail", "magento-locked");
            assertThat(run(0, "runs --failed")).doesNotContain("deferred");
            assertThat(node.events().count("lock-won", "nightly")).isZero();

            shop.set("fault-manual-" + PRICE, "");
            assertThat(reindex.exitCode()).as(reindex::err).isZero();
        }
        assertThat(shop.rebuilds()).containsExactly("manual " + PRICE, "rebuild " + SEARCH);
        node.events().first("released", "nightly");
    }

    @Test
    void deferredRunDoesNotClearAnEarlierFailure() throws Exception {
        Node node = startNode();
        shop.set("fault-rebuild-" + SEARCH, "always");
        run(1, "reindex " + SEARCH);
        holdManualRebuild(PRICE);

        run(0, "reindex --no-wait " + SEARCH);
        eventually(
                "a run is deferred",
                () -> node.events().of("released", SEARCH).toString().contains("deferred"));

        assertThat(run(0, "status")).contains("injected at rebuild-" + SEARCH);
    }

    @Test
    void handoffLeavesAManualRebuildAloneAndContinuesAfterIt() throws Exception {
        shop.set("fault-rebuild-" + PRICE, "pause");
        shop.setStatus(PRICE, "invalid");
        Node first = startNode();
        shop.awaitTrace("pause rebuild-" + PRICE);
        startManualRebuild(SEARCH);
        shop.awaitTrace("wait for INDEXER" + SEARCH);
        first.stop();
        nodes.remove(first);
        shop.awaitTrace("pause manual-" + SEARCH);
        shop.set("fault-rebuild-" + PRICE, "");

        JsonObject handoff = startNode().events().first("released", PRICE);
        assertThat(handoff.getString("outcome")).isEqualTo("deferred");
        assertThat(handoff.getJsonArray("repaired")).containsExactly(PRICE);
        assertThat(shop.database().state(SEARCH)).isEqualTo("working");

        shop.set("fault-manual-" + SEARCH, "");
        eventually("both are rebuilt", Duration.ofMinutes(2), () -> rebuilds().contains(SEARCH));
        assertThat(shop.rebuilds()).containsExactly("manual " + SEARCH, "rebuild " + PRICE, "rebuild " + SEARCH);
    }
}
