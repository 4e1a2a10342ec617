package io.github.indexercoordinator.magento.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code after: ["index:NAME"]} on nodes with the real plans, scripted commands and no shop database. */
final class AfterIndexTest {
    private static final String CRON = "index_cron";
    private static final String PRICE_UPDATED = "price_view: 3 changes indexed in 0.1 s";
    private static final String SHOP = """
            magento: { root: ., indexCron: true }
            indexers:
              index_cron: { schedule: "0 0 29 2 *", timeout: 20s }
              rule: { command: [bin/magento, "indexer:reindex", rule] }
              price: { command: [bin/rebuild-prices] }
            """;
    private static final String JOBS = SHOP + "  warm: { after: [\"index:price\", \"index:search\"] }\n";

    private final VirtualFleet fleet;

    AfterIndexTest(@TempDir Path folder) {
        Installation shop = new Installation(
                folder.resolve("env.php"),
                Optional.empty(),
                "",
                List.of(),
                List.of("bin/magento"),
                Map.of(),
                Map.of(
                        "rule", List.of("rule", "price", "search"),
                        "price", List.of("price", "search"),
                        "search", List.of("search"),
                        "grid", List.of("grid")),
                Map.of("price", "price_view"),
                List.of());
        fleet = new VirtualFleet(
                folder,
                (root, discover) -> shop,
                configuration -> new MagentoPlans(
                        () -> new ShopJobs(configuration, name -> Future.failedFuture("not needed")),
                        Optional.empty(),
                        job -> Future.succeededFuture(false),
                        () -> {},
                        InstantSource.system(),
                        new Random(1)));
    }

    @Test
    void rebuildAsADependentRunsTheJobOncePerFleet() throws Exception {
        fleet.start(JOBS + "  classic: { after: [price] }", "web1", "web2");
        finish(begin("web1", "rule", "test"), 0, "Rule index has been rebuilt successfully in 00:00:01");

        assertThat(fleet.published("released", "indexes")).containsExactly("[\"price\",\"rule\",\"search\"]");
        assertThat(fleet.published("lock-won", "source")).containsExactly("test", "after:index:price");
        finish(last(), 0);
        fleet.advanceSeconds(300);
        assertThat(fleet.published("lock-won", "indexer")).containsExactly("rule", "warm");
    }

    @Test
    void afterAJobStillMeansItsSuccess() throws Exception {
        fleet.start(SHOP + "  classic: { after: [index_cron, price] }", "web1");
        finish(begin("web1", "price", "test"), 0);

        assertThat(fleet.published("lock-won", "source")).containsExactly("test", "after:price");
    }

    @Test
    void failedRebuildAndOtherIndexesTriggerNothing() throws Exception {
        fleet.start(JOBS, "web1");
        finish(begin("web1", "price", "test"), 1);
        finish(scheduled("web1"), 0, "grid: 1 change indexed in 0.1 s");

        assertThat(warmRuns()).isZero();
    }

    @Test
    void updatesRunTheJobOnceAfterTheNextScheduledRun() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        finish(watch("web1"), 0, PRICE_UPDATED);
        finish(watch("web2"), 0, PRICE_UPDATED, "search: 1 change indexed in 0.1 s");
        assertThat(fleet.published("released", "indexes")).containsExactly("[\"price\"]", "[\"price\",\"search\"]");
        assertThat(warmRuns()).isZero();

        Command purge = scheduled("web1");
        assertThat(warmRuns()).isZero();
        finish(purge, 0);
        assertThat(warmRuns()).isOne();

        finish(last(), 0);
        finish(scheduled("web2"), 0);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void updateInTheScheduledRunItselfCounts() throws Exception {
        fleet.start(JOBS, "web1");
        finish(scheduled("web1"), 0, PRICE_UPDATED);

        assertThat(warmRuns()).isOne();
    }

    @Test
    void pendingUpdateSurvivesLaterRunsAndItsNode() throws Exception {
        fleet.start(JOBS, "web1");
        finish(watch("web1"), 0, PRICE_UPDATED);
        finish(watch("web1"), 0);
        finish(watch("web1"), 0, "grid: 1 change indexed in 0.1 s");
        finish(scheduled("web1"), 255, "the purge has failed");
        finish(scheduled("web1"), 1, "Autoload error");
        finish(scheduled("web1"), 0, "Cron is disabled.");
        assertThat(warmRuns()).isZero();

        fleet.kill("web1");
        fleet.start(JOBS, "web2");
        finish(scheduled("web2"), 0);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void dueJobSurvivesLaterUpdatesWhileItsNodeIsDown() throws Exception {
        String jobs = SHOP + "  warm: { after: [\"index:price\"], nodes: [cache] }";
        fleet.start(jobs, "web1");
        finish(scheduled("web1"), 0, PRICE_UPDATED);
        finish(scheduled("web1"), 0);
        finish(watch("web1"), 0, PRICE_UPDATED);
        fleet.start(jobs, "cache");

        assertThat(warmRuns()).isOne();
    }

    @Test
    void rebuildThatBeganBeforeAFollowedUpdateIsFollowedToo() throws Exception {
        fleet.start(JOBS, "web1");
        Command rebuild = begin("web1", "price", "test");
        finish(scheduled("web1"), 0, PRICE_UPDATED);
        finish(last(), 0);
        finish(rebuild, 0);

        assertThat(warmRuns()).isEqualTo(2);
    }

    @Test
    void overdueViewDoesNotHoldBackTheOtherIndexes() throws Exception {
        fleet.start(JOBS, "web1");
        finish(scheduled("web1"), 1, PRICE_UPDATED, "grid: error: not updated for 2 min: injected");

        assertThat(warmRuns()).isOne();
    }

    @Test
    void timedOutRunReportsItsUpdatesAndLeavesThemPending() throws Exception {
        fleet.start(JOBS, "web1");
        Command slow = scheduled("web1");
        List.of(
                        "price_view: updating",
                        PRICE_UPDATED,
                        "rule: updating",
                        "rule: skipped by Magento (suspended or locked), 1 change pending",
                        "grid: updating")
                .forEach(slow::print);
        fleet.advanceSeconds(20);
        slow.ended(143);
        fleet.advanceSeconds(5);

        assertThat(fleet.published("released", "outcome")).containsExactly("timed-out");
        assertThat(fleet.published("released", "indexes")).containsExactly("[\"grid\",\"price\"]");
        assertThat(warmRuns()).isZero();
        finish(scheduled("web1"), 0);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void updateOfANodeThatDiedDuringTheRunIsFollowed() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        watch("web1").print(PRICE_UPDATED);
        fleet.kill("web1");
        while (fleet.runs().size() == 1) {
            fleet.advanceSeconds(1);
        }
        finish(last(), 0);
        finish(scheduled("web2"), 0);

        assertThat(fleet.published("lock-won", "reason")).contains("takeover");
        assertThat(warmRuns()).isOne();
    }

    @Test
    void newDependencyIgnoresOldChanges() throws Exception {
        fleet.start(SHOP, "web1");
        finish(begin("web1", "price", "test"), 0);
        finish(watch("web1"), 0, PRICE_UPDATED);
        fleet.start(JOBS, "web1");
        finish(scheduled("web1"), 0);

        assertThat(warmRuns()).isZero();
    }

    private Command watch(String node) {
        return begin(node, CRON, TriggerOrigin.CHANGELOG.source());
    }

    private Command scheduled(String node) {
        return begin(node, CRON, "schedule");
    }

    @Test
    void viewThatIsPostponedInABacklogIsFollowedOnceItHasCaughtUp() throws Exception {
        fleet.start(JOBS, "web1");
        String postponed = "price_view: postponed to the next scheduled run, because it has failed";

        finish(begin("web1", CRON, "schedule"), 0, PRICE_UPDATED, postponed);
        finish(begin("web1", CRON, "schedule"), 0, postponed);
        assertThat(warmRuns()).isZero();

        finish(begin("web1", CRON, "schedule"), 0, PRICE_UPDATED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void viewThatWaitsForTheCatalogIsFollowedOnceItHasCaughtUp() throws Exception {
        fleet.start(JOBS, "web1");
        String waiting = "price_view: waiting for inventory";

        finish(begin("web1", CRON, "schedule"), 0, PRICE_UPDATED, waiting);
        assertThat(warmRuns()).isZero();

        finish(begin("web1", CRON, "schedule"), 0, waiting, PRICE_UPDATED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void skippedRepairDoesNotHoldBackTheDependent() throws Exception {
        fleet.start(JOBS, "web1");

        finish(
                begin("web1", CRON, "schedule"),
                1,
                PRICE_UPDATED,
                "saved stock of inventory: error: skipped repair; run");

        assertThat(warmRuns()).isOne();
    }

    @Test
    void failedReportDoesNotHoldBackTheDependent() throws Exception {
        fleet.start(JOBS, "web1");

        finish(begin("web1", CRON, "schedule"), 1, PRICE_UPDATED, "shop report: error: failed earlier in this run: x");

        assertThat(warmRuns()).isOne();
    }

    private Command begin(String node, String job, String source) {
        int runs = fleet.runs().size();
        fleet.job(node, job).trigger(new Trigger(job, Optional.of("t" + runs), source), decision -> {});
        fleet.advanceSeconds(3);
        return fleet.command(runs);
    }

    private void finish(Command command, int exitCode, String... output) {
        List.of(output).forEach(command::print);
        command.exit(exitCode);
        fleet.advanceSeconds(5);
    }

    private Command last() {
        return fleet.command(fleet.runs().size() - 1);
    }

    private long warmRuns() {
        return fleet.runs().stream().filter(run -> run.startsWith("warm@")).count();
    }
}
