package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.indexer.UnexpectedOutput;
import io.github.indexercoordinator.monitor.status.ActionText;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the remedies of problems fit the job's state, so that following them does not lose or duplicate a run. */
@Tag("gate")
final class RemediesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final VirtualFleet fleet;

    RemediesTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void remedyForAHungRunKeepsTheQueuedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { hungAfter: 1m, whenBusy: queue } }");
        fleet.trigger("web1", "a", "t1");
        assertThat(remedy(shop, "hung a")).contains("drop any queued run: indexer-coordinator cancel a");

        fleet.trigger("web1", "a", "t2");
        assertThat(remedy(shop, "hung a")).contains("release a --force").doesNotContain("cancel");

        shop.revoke("a");
        fleet.advanceSeconds(11);
        fleet.command(0).ended(143);
        fleet.advanceSeconds(120);
        assertThat(fleet.runs()).hasSize(2);
    }

    @Test
    void remedyForARepeatedlyInterruptedRunKeepsTheQueuedRun() throws Exception {
        String jobs = "jobs: { a: { whenBusy: queue, onInterrupt: repeat } }";
        ObservedFleet shop = new ObservedFleet(fleet, jobs);
        fleet.trigger("web1", "a", "t1");
        for (int run = 0; run < 3; run++) {
            restartNodeOf(run, jobs);
        }
        fleet.trigger("web1", "a", "t2");

        assertThat(remedy(shop, "interrupted a")).contains("release a --force").doesNotContain("cancel");
    }

    @Test
    void pausedJobWithAQueuedRunNeedsOnlyToBeResumed() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { group: g, expectEvery: 1m }, b: { group: g } }");
        fleet.trigger("web1", "b", "t1");
        fleet.trigger("web1", "a", "t2");
        fleet.advanceSeconds(300);
        shop.pause("a", HOUR);
        fleet.exit(0, 0);

        assertThat(remedy(shop, "overdue a")).endsWith("indexer-coordinator resume a");
        assertResumingMakesUpForADroppedTrigger(shop);
    }

    @Test
    void remedyForAStoreOutageWarnsAgainstRestartingANode() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: {} }");
        fleet.advanceSeconds(10);
        fleet.store().unreachable = true;

        assertThat(remedy(shop, "store-down mysql")).contains("Restarting a node loses its waiting slots");
    }

    @Test
    void dueRetryMakesUpForADroppedTrigger() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { retries: [30s] } }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 1);
        shop.pause("a", HOUR);

        assertResumingMakesUpForADroppedTrigger(shop);
    }

    @Test
    void dependentRunMakesUpForADroppedTrigger() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { after: [b] }, b: {} }");
        shop.pause("a", HOUR);
        fleet.trigger("web1", "b", "t1");
        fleet.exit(0, 0);
        fleet.trigger("web1", "a", "dropped");
        assertThat(remedy(shop, "missed-run a")).containsSubsequence("only if none starts", "trigger a");

        shop.resume("a");
        fleet.advanceSeconds(60);
        assertThat(fleet.runs()).hasSize(2);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void runFromBeforeThePauseDoesNotMakeUpForADroppedTrigger() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { whenBusy: queue } }");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(30);
        shop.pause("a", HOUR);
        fleet.trigger("web1", "a", "t2");

        assertThat(remedy(shop, "missed-run a")).endsWith("indexer-coordinator trigger a");
    }

    @Test
    void remedyForAnInterruptedJobAdvisesWaitingDuringItsRerun() throws Exception {
        String jobs = "jobs: { a: { onInterrupt: fail, whenBusy: queue } }";
        ObservedFleet shop = new ObservedFleet(fleet, jobs);
        fleet.trigger("web1", "a", "t1");
        restartNodeOf(0, jobs);
        assertThat(remedy(shop, "interrupted a"))
                .contains("set onInterrupt: repeat")
                .endsWith("indexer-coordinator trigger a");

        fleet.trigger("web1", "a", "t2");
        assertThat(remedy(shop, "interrupted a"))
                .contains("wait for its result")
                .doesNotContain("trigger a");
    }

    @Test
    void remedyForAnInterruptedPrefixedLineOmitsTheSlotOption() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { command: [] } }");
        shop.attempt("a", shop.slotCall()).kill();
        assertThat(remedy(shop, "interrupted a")).endsWith("run its crontab line without --slot");

        shop.exec("a").exit(0);
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void overdueRemedyAdvisesReplacingExpectScheduleWithExpectEvery() throws Exception {
        String jobs = "jobs: { a: { group: g, %s }, b: { group: g } }";
        ObservedFleet shop = new ObservedFleet(fleet, jobs.formatted("expectSchedule: '* * * * *'"));
        fleet.trigger("web1", "b", "t1");
        fleet.trigger("web1", "a", "t2");
        assertThat(remedy(shop, "overdue a")).contains("replace its expectSchedule with an expectEvery");

        shop.reload(jobs.formatted("expectEvery: 1h"));
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).isEmpty();
    }

    @Test
    void remedyForAFailedDeploymentResumesTheJobsThatItPauses() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: {} }");
        shop.exec("--all").exit(1);

        assertThat(remedy(shop, "exec-failed deployment"))
                .containsSubsequence(
                        "pause --all --keep-longer --for 4h --reason 'failed deployment'",
                        "resume --all --reason 'failed deployment'");
    }

    @Test
    void remedyForARedisDatabaseMismatchStopsAllNodes() {
        assertThat(DatabaseMismatchRule.ofRedis(0, 1).remedy()).contains("stop all of its nodes");
    }

    @Test
    void remedyForUnexpectedOutputAdvisesAShellLineForRedirection() throws Exception {
        SnapshotBuilder snapshot = new SnapshotBuilder("command: [echo, hi], warnOnOutput: true");
        snapshot.ran("web1", "cli", "succeeded", HOUR);
        snapshot.ledgerChange = ledger -> UnexpectedOutput.update(ledger, ledger.last(), Optional.of("hi"));

        assertThat(snapshot.report().problems().get(0).remedy()).contains("as a shell line", "2>/dev/null");
    }

    private void assertResumingMakesUpForADroppedTrigger(ObservedFleet shop) throws Exception {
        fleet.advanceSeconds(15);
        assertThat(fleet.trigger("web1", "a", "dropped")).isEqualTo("skipped paused");
        assertThat(remedy(shop, "missed-run a")).contains("pending run").doesNotContain("trigger a");

        String resumed = ActionText.resumed(
                Eventually.answer(fleet.operations().resume("a")),
                fleet.configuration("web1").indexers());
        assertThat(resumed).contains("pending run").doesNotContain("indexer-coordinator trigger");
        fleet.advanceSeconds(120);
        assertThat(fleet.runs()).hasSize(2);
        assertThat(shop.problems()).isEmpty();
    }

    private void restartNodeOf(int run, String jobs) throws Exception {
        String node = fleet.runs().get(run).substring(2, 6);
        var unused = fleet.job(node, "a").drain();
        fleet.job(node, "a").interrupt();
        fleet.command(run).ended(143);
        fleet.start(jobs, node);
        fleet.advanceSeconds(60);
    }

    /** Advances the clock by three minutes so that the problem can open, and returns the problem's remedy. */
    private String remedy(ObservedFleet shop, String problem) {
        fleet.advanceSeconds(180);
        assertThat(shop.problems()).contains(problem);
        return shop.remedies().get(shop.problems().indexOf(problem));
    }
}
