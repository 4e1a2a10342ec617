package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A trigger of an indexer's job, with a node and the fake PHP application. */
@Tag("slow")
final class TriggeredRebuildIT extends ApplicationLockFixture {
    private static String outcome(Node node, String job) throws Exception {
        return node.events().first("released", job).getString("outcome");
    }

    @Test
    void triggerWaitsForAManualReindexThroughARestartAndReportsItsOwnRebuild() throws Exception {
        Node first = startNode();
        holdManualRebuild(PRICE);

        try (CoordinatorProcess trigger = start("trigger --wait " + PRICE)) {
            first.events().first("lock-won", PRICE);
            Node second = startNode();
            nodes.remove(first);
            first.stop();
            second.events().first("lock-won", PRICE);
            assertThat(shop.database().state(PRICE)).isEqualTo("working");
            shop.set("fault-manual-" + PRICE, "");

            assertThat(trigger.exitCode()).as(trigger::err).isZero();
        }
        assertThat(shop.rebuilds()).containsExactly("manual " + PRICE, "rebuild " + PRICE, "rebuild " + SEARCH);
    }

    @Test
    void triggerDuringARebuildOfInvalidIndexesIsQueued() throws Exception {
        shop.set("fault-rebuild-" + GRID, "pause");
        shop.setStatus(GRID, "invalid");
        Node node = startNode();
        shop.awaitTrace("pause rebuild-" + GRID);

        assertThat(node.request(GRID, "full").getString("event")).isEqualTo("queued");
        shop.set("fault-rebuild-" + GRID, "");

        eventually("both runs have rebuilt it", () -> rebuilds().equals(List.of(GRID, GRID)));
    }

    @Test
    void cancelledRebuildIsCompletedWithItsDependents() throws Exception {
        shop.set("fault-rebuild-" + PRICE, "pause");
        Node node = startNode();
        node.request(PRICE, "full");
        shop.awaitTrace("pause rebuild-" + PRICE);

        run(0, "cancel " + PRICE);
        node.events().first("released", PRICE);
        shop.set("fault-rebuild-" + PRICE, "");
        node.pollShop();

        eventually("both are rebuilt", () -> rebuilds().equals(List.of(PRICE, SEARCH)));
        shop.change(PRICE, 7);
        run(0, "trigger --wait index_cron");
        assertThat(shop.trace()).contains("index " + PRICE + " 7");
    }

    @Test
    void takeoverLeavesTheMarkOfALiveManualReindex() throws Exception {
        shop.set("fault-rebuild-" + PRICE, "pause");
        shop.setStatus(PRICE, "invalid");
        Node first = startNode();
        shop.awaitTrace("pause rebuild-" + PRICE);
        nodes.remove(first);
        first.stop();
        shop.set("fault-rebuild-" + PRICE, "");
        holdManualRebuild(PRICE);

        JsonObject repeat = startNode().events().first("released", PRICE);

        assertThat(repeat.getString("outcome")).isEqualTo("deferred");
        assertThat(shop.database().state(PRICE)).isEqualTo("working");
        assertThat(shop.database().query("SELECT status FROM m2_mview_state WHERE view_id = '" + PRICE + "'"))
                .containsExactly("suspended");
        assertThat(rebuilds()).isEmpty();
    }

    @Test
    void jobThatNamesNoIndexerRebuildsAllOfThem() throws Exception {
        reconfigure("[sh, nightly]", "[bin/magento, \"indexer:reindex\"]");
        Node node = startNode();

        node.request("nightly", "night");

        assertThat(outcome(node, "nightly")).isEqualTo("succeeded");
        assertThat(rebuilds()).contains(RULE, PRICE, SEARCH, GRID);
    }

    @Test
    void jobInAllGroupsRebuildsEachIndexOnce() throws Exception {
        reconfigure("[sh, nightly]", "[bin/magento, \"indexer:reindex\"], group: all");
        Node node = startNode();

        node.request("nightly", "night");

        assertThat(outcome(node, "nightly")).isEqualTo("succeeded");
        assertThat(rebuilds()).contains(RULE, PRICE, SEARCH, GRID).doesNotHaveDuplicates();
    }

    @Test
    void jobWithoutAnyLockOnItsIndexesKeepsItsOwnCommand() throws Exception {
        Path command = Files.writeString(shop.root().resolve("bin/magento"), "#!/bin/sh\ntouch plain-command\n");
        Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
        reconfigure("[sh, nightly]", "[bin/magento, \"indexer:reindex\"]");
        Path settings = shop.root().resolve("app/etc/env.php");
        Files.writeString(
                settings,
                Files.readString(settings)
                        .replace("'use_application_lock' => true", "'use_application_lock' => false"));
        Node node = startNode();

        node.request("nightly", "night");

        eventually("the command has run", () -> Files.exists(shop.root().resolve("plain-command")));
        assertThat(rebuilds()).isEmpty();
    }

    @Test
    void dependentInAnotherGroupIsRebuiltBeforeTheRunSucceeds() throws Exception {
        reconfigure(SEARCH + ": { group: catalog }", SEARCH + ": { group: other }");
        Node node = startNode();

        node.request(PRICE, "full");

        assertThat(outcome(node, PRICE)).isEqualTo("succeeded");
        assertThat(rebuilds()).startsWith(PRICE, SEARCH);
    }
}
