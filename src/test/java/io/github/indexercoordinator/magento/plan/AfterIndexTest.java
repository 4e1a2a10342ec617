package io.github.indexercoordinator.magento.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code after: ["index:NAME"]} on nodes that have the real run plans, scripted commands and no shop database.
 */
final class AfterIndexTest {
    private static final String CRON = "index_cron";
    private static final String PRICE_UPDATED = "'views': {'price_view': true}";
    private static final String GRID_UPDATED = "'views': {'grid': true}";
    private static final String PURGED = "'purged': true";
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
                ApplicationLock.ON,
                List.of(),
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
    void indexRebuiltAsADependentTriggersTheAfterJobOncePerFleet() throws Exception {
        fleet.start(JOBS + "  classic: { after: [price] }", "web1", "web2");
        finish(begin("web1", "rule", "test"), 0, "Rule index has been rebuilt successfully in 00:00:01");

        assertThat(fleet.published("released", "indexes")).containsExactly("[\"price\",\"rule\",\"search\"]");
        assertThat(fleet.published("lock-won", "source")).containsExactly("test", "after:index:price");
        finish(last(), 0);
        fleet.advanceSeconds(300);
        assertThat(fleet.published("lock-won", "indexer")).containsExactly("rule", "warm");
    }

    @Test
    void afterWithAJobNameIsTriggeredByThatJobsSuccess() throws Exception {
        fleet.start(SHOP + "  classic: { after: [index_cron, price] }", "web1");
        finish(begin("web1", "price", "test"), 0);

        assertThat(fleet.published("lock-won", "source")).containsExactly("test", "after:price");
    }

    @Test
    void failedRebuildAndUnrelatedIndexesTriggerNoAfterJob() throws Exception {
        fleet.start(JOBS, "web1");
        finish(begin("web1", "price", "test"), 1);
        report(scheduled("web1"), 0, PURGED, GRID_UPDATED);

        assertThat(warmRuns()).isZero();
    }

    @Test
    void viewUpdatesTriggerTheAfterJobOnceWhenTheNextScheduledRunEnds() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        report(watch("web1"), 0, PRICE_UPDATED);
        report(watch("web2"), 0, "'views': {'price_view': true, 'search': true}");
        assertThat(fleet.published("released", "indexes")).containsExactly("[\"price\"]", "[\"price\",\"search\"]");
        assertThat(warmRuns()).isZero();

        Command purge = scheduled("web1");
        assertThat(warmRuns()).isZero();
        report(purge, 0, PURGED);
        assertThat(warmRuns()).isOne();

        finish(last(), 0);
        report(scheduled("web2"), 0, PURGED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void updateInAScheduledRunTriggersTheAfterJob() throws Exception {
        fleet.start(JOBS, "web1");
        report(scheduled("web1"), 0, PURGED, PRICE_UPDATED);

        assertThat(warmRuns()).isOne();
    }

    @Test
    void pendingUpdateSurvivesLaterRunsAndTheLossOfItsNode() throws Exception {
        fleet.start(JOBS, "web1");
        report(watch("web1"), 0, PRICE_UPDATED);
        report(watch("web1"), 0);
        report(watch("web1"), 0, GRID_UPDATED);
        finish(scheduled("web1"), 255, "the purge has failed");
        finish(scheduled("web1"), 1, "Autoload error");
        finish(scheduled("web1"), 0, "Cron is disabled.");
        assertThat(warmRuns()).isZero();

        fleet.kill("web1");
        fleet.start(JOBS, "web2");
        report(scheduled("web2"), 0, PURGED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void dueAfterJobSurvivesLaterUpdatesWhileItsNodeIsDown() throws Exception {
        String jobs = SHOP + "  warm: { after: [\"index:price\"], nodes: [cache] }";
        fleet.start(jobs, "web1");
        report(scheduled("web1"), 0, PURGED, PRICE_UPDATED);
        report(scheduled("web1"), 0, PURGED);
        report(watch("web1"), 0, PRICE_UPDATED);
        fleet.start(jobs, "cache");

        assertThat(warmRuns()).isOne();
    }

    @Test
    void rebuildThatOverlapsAViewUpdateTriggersTheAfterJobAgain() throws Exception {
        fleet.start(JOBS, "web1");
        Command rebuild = begin("web1", "price", "test");
        report(scheduled("web1"), 0, PURGED, PRICE_UPDATED);
        finish(last(), 0);
        finish(rebuild, 0);

        assertThat(warmRuns()).isEqualTo(2);
    }

    @Test
    void overdueViewDoesNotDelayTheAfterJobOfAnotherIndex() throws Exception {
        fleet.start(JOBS, "web1");
        report(scheduled("web1"), 1, PURGED, PRICE_UPDATED, "'behind': ['grid']");

        assertThat(warmRuns()).isOne();
    }

    @Test
    void timedOutRunReportsItsUpdatesAndLeavesThemPending() throws Exception {
        fleet.start(JOBS, "web1");
        Command slow = scheduled("web1");
        slow.print(line("running", "'view': 'grid', 'views': {'price_view': true, 'grid': false}"));
        fleet.advanceSeconds(20);
        slow.ended(143);
        fleet.advanceSeconds(5);

        assertThat(fleet.published("released", "outcome")).containsExactly("timed-out");
        assertThat(fleet.published("released", "indexes")).containsExactly("[\"grid\",\"price\"]");
        assertThat(warmRuns()).isZero();
        report(scheduled("web1"), 0, PURGED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void updateByANodeThatDiedDuringTheRunTriggersTheAfterJob() throws Exception {
        fleet.start(JOBS, "web1", "web2");
        watch("web1").print(line("running", PRICE_UPDATED));
        fleet.kill("web1");
        while (fleet.runs().size() == 1) {
            fleet.advanceSeconds(1);
        }
        report(last(), 0);
        report(scheduled("web2"), 0, PURGED);

        assertThat(fleet.published("lock-won", "reason")).contains("takeover");
        assertThat(warmRuns()).isOne();
    }

    @Test
    void newAfterJobIgnoresEarlierIndexChanges() throws Exception {
        fleet.start(SHOP, "web1");
        finish(begin("web1", "price", "test"), 0);
        report(watch("web1"), 0, PRICE_UPDATED);
        fleet.start(JOBS, "web1");
        report(scheduled("web1"), 0, PURGED);

        assertThat(warmRuns()).isZero();
    }

    private Command watch(String node) {
        return begin(node, CRON, TriggerOrigin.CHANGELOG.source());
    }

    private Command scheduled(String node) {
        return begin(node, CRON, "schedule");
    }

    @Test
    void postponedViewTriggersTheAfterJobOnlyWhenItHasCaughtUp() throws Exception {
        fleet.start(JOBS, "web1");
        String postponed = "'behind': ['price_view']";

        report(scheduled("web1"), 0, PURGED, PRICE_UPDATED, postponed);
        report(scheduled("web1"), 0, PURGED, postponed);
        assertThat(warmRuns()).isZero();

        report(scheduled("web1"), 0, PURGED, PRICE_UPDATED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void logLinesDoNotCountAsIndexChanges() throws Exception {
        fleet.start(JOBS, "web1");
        Command pass = scheduled("web1");
        pass.print("price_view: 3 changes indexed in 0.1 s");
        report(pass, 0, PURGED);

        assertThat(warmRuns()).isZero();
    }

    @Test
    void passThatDiesAfterItsReportCountsAsChangedButNotPurged() throws Exception {
        fleet.start(JOBS, "web1");
        finish(scheduled("web1"), 255, line("last 1", PRICE_UPDATED, PURGED));
        assertThat(warmRuns()).isZero();

        report(scheduled("web1"), 0, PURGED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void passThatDiesWithoutAReportMayHaveChangedEveryIndex() throws Exception {
        fleet.start(JOBS, "web1");
        finish(scheduled("web1"), 255);
        assertThat(fleet.published("released", "indexes"))
                .singleElement()
                .asString()
                .contains("price", "grid");
        assertThat(warmRuns()).isZero();

        report(scheduled("web1"), 0, PURGED);
        assertThat(warmRuns()).isOne();
    }

    @Test
    void scheduledRunWithoutAReportTriggersTheAfterJob() throws Exception {
        fleet.start(JOBS, "web1");
        Command hiddenWatchRun = watch("web1");
        finish(hiddenWatchRun, 0);
        assertThat(warmRuns()).isZero();

        Command hiddenScheduledRun = scheduled("web1");
        finish(hiddenScheduledRun, 0);
        assertThat(warmRuns()).isOne();
    }

    /** Ends the last pass of a run. */
    private void report(Command pass, int exitCode, String... results) {
        finish(pass, exitCode, line(exitCode == 0 ? "last 1" : "last 0", results));
    }

    private static String line(String status, String... results) {
        String json = "{" + String.join(",", results).replace('\'', '"') + "}";
        return RunPlan.CONTROL_PREFIX + status + " " + Base64.getEncoder().encodeToString(json.getBytes(UTF_8)) + "]";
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
