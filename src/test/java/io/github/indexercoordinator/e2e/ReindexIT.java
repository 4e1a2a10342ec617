package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The {@code reindex} command, with a node and the fake PHP application. */
@Tag("slow")
final class ReindexIT extends ReindexFixture {
    @Test
    void reindexRebuildsEveryIndexOnceAndSourcesFirst() throws Exception {
        startSettledNode();

        String output = run(0, "reindex");

        assertThat(rebuilds()).containsExactlyInAnyOrder(RULE, PRICE, SEARCH, GRID);
        assertThat(rebuilds()).containsSubsequence(RULE, PRICE, SEARCH);
        assertThat(output)
                .containsSubsequence(
                        PRICE + ": started", PRICE + ": rebuilt", SEARCH + ": started", "4 indexes rebuilt")
                .doesNotContain("\r");
    }

    @Test
    void indexThatAwaitsItsRepairAfterAnOverlapDoesNotCountAsRebuilt() throws Exception {
        startSettledNode();
        shop.set("fault-rebuild-" + SEARCH, "pause");
        try (CoordinatorProcess reindex = start("reindex " + SEARCH)) {
            shop.awaitTrace("pause rebuild-" + SEARCH);
            shop.setStatus(PRICE, "working");
            shop.set("fault-rebuild-" + SEARCH, "");

            assertThat(reindex.exitCode()).as(reindex::out).isEqualTo(1);
        }
    }

    private void discoverExtension() throws Exception {
        shop.addExtension();
        Path magento = shop.root().resolve("bin/magento");
        Files.delete(magento);
        Files.writeString(
                magento, "#!/bin/sh\nprintf '%-40s Title\\n' " + String.join(" ", RULE, PRICE, SEARCH, GRID, "feed"));
        assertThat(magento.toFile().setExecutable(true)).isTrue();
        reconfigure("discover: false", "discover: true");
    }

    @Test
    void extensionIndexIsRebuiltAfterTheCatalogButOnlyIfRequested() throws Exception {
        discoverExtension();
        startSettledNode();

        run(0, "reindex feed " + PRICE);
        run(0, "reindex " + SEARCH);
        run(0, "reindex --no-wait feed " + PRICE);
        awaitState("feed", "valid");

        assertThat(rebuilds()).containsExactly(PRICE, SEARCH, "feed", SEARCH, PRICE, SEARCH, "feed");
        assertThat(run(0, "config show")).containsPattern("  feed:\n(    .*\n)*    group:\\s+- catalog");
    }

    @Test
    void pausedExtensionIndexIsNotRebuiltByACatalogReindex() throws Exception {
        discoverExtension();
        startSettledNode();
        run(0, "pause feed");
        shop.setStatus("feed", "invalid");

        run(0, "reindex " + PRICE);

        assertThat(rebuilds()).containsExactly(PRICE, SEARCH);
    }

    @Test
    void doctorNamesTheCatalogIndexersThatAreUpdatedOnSave() throws Exception {
        shop.database().execute("UPDATE m2_mview_state SET mode = 'disabled' WHERE view_id = 'grid_view'");
        shop.database().execute("DELETE FROM m2_mview_state WHERE view_id = 'inventory'");

        try (CoordinatorProcess doctor = start("doctor")) {
            assertThat(doctor.exitCode()).isZero();
            assertThat(doctor.out()).contains("indexer:set-mode schedule catalogrule_rule inventory\n");
        }
    }

    @Test
    void reindexDoesNotCountARebuildThatBeganBeforeTheCall() throws Exception {
        shop.set("fault-rebuild-" + PRICE, "hold");
        shop.setStatus(PRICE, "invalid");
        startNode();
        awaitState(PRICE, "working");

        try (CoordinatorProcess reindex = start("reindex " + PRICE)) {
            eventually("it waits", () -> reindex.out().contains("waiting for the run"));
            shop.set("release", "now");
            assertThat(reindex.exitCode()).as(reindex.err()).isZero();
        }

        assertThat(rebuilds()).endsWith(PRICE, SEARCH).filteredOn(PRICE::equals).hasSize(2);
    }

    @Test
    void failedRebuildFailsTheReindexCommand() throws Exception {
        startNode();
        shop.set("search", "429 cluster_block_exception");

        assertThat(run(1, "reindex " + PRICE))
                .contains(PRICE + ": rebuilt", "status 429", "until a node has rebuilt them: " + SEARCH + "\n");
    }

    @Test
    void reindexWithRetriesStillFailsIfTheSearchEngineRejectsWrites() throws Exception {
        reconfigure("catalog_product_price: {", "catalog_product_price: { retries: [1s, 1s],");
        startSettledNode();
        shop.set("search", "429 cluster_block_exception");

        assertThat(run(1, "reindex " + PRICE)).contains("status 429");
        assertThat(rebuilds()).containsExactly(PRICE);
        assertThat(shop.database().state(SEARCH)).isNotEqualTo("valid");
    }

    @Test
    void reindexOmitsAnIndexerThatMagentoHasTurnedOff() throws Exception {
        shop.database()
                .execute("INSERT INTO m2_flag VALUES ('indexer_coordinator_report', '{\"indexers\": [\"" + GRID
                        + "\"]}')");
        startNode();

        assertThat(run(0, "reindex")).contains("1 index rebuilt");
    }

    @Test
    void reindexFromAJobThatExhaustsMaxRunsIsRefused() throws Exception {
        reconfigure("node: web1", "node: web1\nmaxRuns: 1");
        Path owner = shop.root().resolve("owner");
        Files.writeString(shop.root().resolve("nightly"), "echo $INDEXER_LOCK_OWNER > o; mv o owner; cat var/pipe");
        assertThat(new ProcessBuilder("mkfifo", shop.root() + "/var/pipe")
                        .start()
                        .waitFor())
                .isZero();
        startNode().request("nightly", "night");
        eventually("it runs", () -> Files.exists(owner));
        environment.putAll(Map.of(
                "INDEXER_ID",
                "nightly",
                "INDEXER_LOCK_OWNER",
                Files.readString(owner).strip()));

        try {
            assertThat(run(75, "reindex " + GRID)).contains("maxRuns");
        } finally {
            Files.writeString(shop.root().resolve("var/pipe"), "");
        }
    }

    @Test
    void cancelledOrInterruptedReindexExplainsThatTheIndexesStayInvalid() throws Exception {
        startNode();
        try (CoordinatorProcess reindex = startHeldRebuild(SEARCH)) {
            run(0, "cancel " + SEARCH);
            assertThat(reindex.exitCode()).isEqualTo(76);
            assertThat(reindex.err()).contains("stay invalid", "pause " + SEARCH);
        }

        try (CoordinatorProcess reindex = startHeldRebuild(GRID)) {
            reindex.signal("TERM");
            assertThat(reindex.exitCode()).isEqualTo(143);
            assertThat(reindex.err()).contains("stay invalid", "pause " + GRID);
        }
        shop.set("release", "now");
        awaitState(GRID, "valid");
    }

    /**
     * Starts {@code reindex}, and returns once its rebuild has started. An {@code exec} holds the lock at first.
     * Otherwise the node could start the rebuild so soon that the command mistakes it for an earlier run.
     */
    private CoordinatorProcess startHeldRebuild(String index) throws Exception {
        shop.set("fault-rebuild-" + index, "hold");
        Files.writeString(shop.root().resolve("deploy"), "echo held; read line");
        try (CoordinatorProcess exec = start("exec -q --wait=1m " + index + " -- sh deploy")) {
            eventually("the exec holds the lock", () -> exec.out().contains("held"));
            CoordinatorProcess reindex = start("reindex " + index);
            try {
                eventually("it waits", () -> reindex.out().contains("waiting for the run"));
                exec.type("\n");
                eventually("it has started", () -> reindex.out().contains(index + ": started"));
                return reindex;
            } catch (Exception | AssertionError failure) {
                reindex.close();
                throw failure;
            }
        }
    }

    /**
     * Any job of the group can start the rebuild before the {@code reindex} command does, even from a trigger without
     * an id.
     */
    @ParameterizedTest
    @CsvSource({GRID + "," + GRID + ",next", PRICE + "," + SEARCH + ","})
    void cancelEndsReindexAlthoughAnotherTriggerStartedTheRebuild(String index, String job, String id)
            throws Exception {
        String held = "hold rebuild-" + index;
        shop.set("fault-rebuild-" + index, "hold");
        shop.setStatus(index, "invalid");
        Node node = startNode();
        eventually("the earlier run rebuilds", () -> shop.trace().contains(held));

        try (CoordinatorProcess reindex = start("reindex " + index)) {
            eventually("it waits", () -> reindex.out().contains("waiting for the run"));
            reindex.signal("STOP");
            try {
                run(0, "cancel " + index);
                node.events().first("released", index);
                node.publish(JsonObject.of("indexer", job, "id", id, "onlyInvalid", true)
                        .encode());
                eventually("the next run rebuilds", () -> Collections.frequency(shop.trace(), held) == 2);
            } finally {
                reindex.signal("CONT");
            }
            eventually("it follows that run", () -> reindex.out().contains(index + ": started"));
            run(0, "cancel " + job);

            assertThat(reindex.exitCode()).isEqualTo(76);
            assertThat(reindex.err()).contains(job + ": cancelled by", "stay invalid");
        }
    }

    @Test
    void cancellingAnEarlierRunOfADependentIndexDoesNotEndReindex() throws Exception {
        reconfigure("{ group: catalog }", "{}");
        shop.set("fault-rebuild-" + SEARCH, "hold");
        shop.setStatus(SEARCH, "invalid");
        startNode();
        eventually("the earlier run rebuilds", () -> shop.trace().contains("hold rebuild-" + SEARCH));
        shop.set("fault-rebuild-" + SEARCH, "");

        try (CoordinatorProcess reindex = start("reindex " + PRICE)) {
            eventually("the source is rebuilt", () -> reindex.out().contains(PRICE + ": rebuilt"));
            run(0, "cancel " + SEARCH);

            assertThat(reindex.exitCode()).as(reindex::err).isZero();
        }
        assertThat(rebuilds()).endsWith(SEARCH);
    }

    @Test
    void refusedReindexInvalidatesNoIndex() throws Exception {
        assertThat(run(69, "reindex " + PRICE)).contains("no node is up");
        startNode();
        assertThat(run(64, "reindex index_cron")).contains("not a Magento indexer");
        shop.setStatus(SEARCH, "suspended");
        assertThat(run(75, "reindex " + PRICE)).contains("suspended in Magento: " + SEARCH);
        shop.setStatus(SEARCH, "working");
        assertThat(run(75, "reindex " + PRICE)).contains("indexer:reset " + SEARCH);
        shop.setStatus(SEARCH, "valid");
        run(0, "pause " + SEARCH);
        assertThat(run(75, "reindex " + PRICE)).contains("resume " + SEARCH);
        reconfigure(GRID + ": {}", GRID + ": { enabled: false }");
        assertThat(run(75, "reindex " + GRID)).contains("disabled: " + GRID);
        reconfigure("indexCron: true", "indexCron: false");
        assertThat(run(78, "reindex " + PRICE)).contains("magento.indexCron");

        assertThat(shop.database().state(PRICE)).isEqualTo("valid");
        assertThat(rebuilds()).isEmpty();
    }

    @Test
    void reindexInsideABlockingExecRequiresNoWait() throws Exception {
        startNode();
        Files.writeString(shop.root().resolve("deploy"), "echo $INDEXER_LOCK_OWNER; read line");
        try (CoordinatorProcess exec = start("exec -q --all --wait=1m -- sh deploy")) {
            eventually("it holds the locks", () -> exec.out().endsWith("\n"));
            environment.put("INDEXER_LOCK_OWNER", exec.out().strip());

            assertThat(run(75, "reindex " + GRID)).contains("--no-wait");
            assertThat(shop.database().state(GRID)).isEqualTo("valid");

            run(0, "reindex --no-wait " + GRID);
            exec.type("\n");
            assertThat(exec.exitCode()).isZero();
        }
        eventually("it is rebuilt", () -> rebuilds().equals(List.of(GRID)));
    }

    @Test
    void reindexStopsWaitingWhenAReloadDisablesTheQueuedJob() throws Exception {
        reconfigure("node: web1", "node: web1\nmaxRuns: 1");
        Files.writeString(shop.root().resolve("nightly"), "exec tail -f nightly");
        Node node = startNode();
        node.request("nightly", "night");
        try (CoordinatorProcess reindex = start("reindex " + GRID)) {
            node.events().first("queued", GRID);
            reconfigure(GRID + ": {}", GRID + ": { enabled: false }");
            node.reloader().reload(named -> load());

            assertThat(reindex.exitCode()).as(reindex::err).isEqualTo(75);
            assertThat(reindex.err()).contains(GRID + " has been disabled").doesNotContain("pause");
        } finally {
            run(0, "cancel nightly");
        }
    }
}
