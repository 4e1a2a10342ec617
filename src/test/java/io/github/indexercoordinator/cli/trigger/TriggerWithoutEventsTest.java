package io.github.indexercoordinator.cli.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code trigger --wait} with real ledgers and no history, as when MySQL is the only lock store and another node
 * runs the job.
 */
final class TriggerWithoutEventsTest implements TriggerWait.Source {
    private static final String ID = "t1";
    private static final Duration DAY = Duration.ofDays(1);
    private static final String RETRIED = "indexers: { a: { retries: [30s] } }";

    private final VirtualFleet fleet;
    private boolean marksSkippedIds = true;

    TriggerWithoutEventsTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Override
    public Future<TriggerState> state() {
        return fleet.operations()
                .status("a")
                .map(status -> TriggerState.of(status, ID, DAY))
                .map(state -> marksSkippedIds ? state : withoutMark(state));
    }

    private static TriggerState withoutMark(TriggerState state) {
        return new TriggerState(
                state.last(),
                state.previous(),
                state.locked(),
                state.wanted(),
                state.done(),
                /* skipped= */ false,
                state.waitedForLastRun(),
                state.cancelledBy(),
                state.retryPending(),
                state.lost());
    }

    @Override
    public Future<History.Page> history(TriggerState state) {
        return Future.succeededFuture(
                new History.Page(List.of(), Optional.empty(), Instant.EPOCH, Optional.empty(), Optional.empty()));
    }

    @Override
    public Future<Optional<JsonObject>> askNode(String reason) {
        Promise<JsonObject> decision = Promise.promise();
        fleet.job("web1", "a").trigger(new Trigger("a", Optional.of(ID), "cli"), decision::complete);
        return decision.future().map(Optional::of);
    }

    @ParameterizedTest
    @CsvSource({"0,DONE", "1,RUN_FAILED"})
    void outcomeIsReadAfterTheNextRunHasStarted(int exit, ExitCode expected) throws Exception {
        fleet.start("indexers: { a: { whenBusy: queue } }", "web1");
        Future<ExitCode> code = triggerAndWait();
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", "t2");
        fleet.exit(0, exit);
        fleet.advanceSeconds(20);

        assertThat(code.result()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"''", "php"})
    void failedSlotIsNotHiddenByAnExecOrSocketLock(String program) throws Exception {
        fleet.start("indexers: { a: {} }", "web1");
        fleet.trigger("web1", "a", ID);
        fleet.exit(0, 1);
        fleet.advanceSeconds(1);
        fleet.lockBriefly("a", program);

        assertThat(triggerAndWait().result()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void lateCallerFollowsARetryAcrossSeveralExecs() throws Exception {
        fleet.start(RETRIED, "web1");
        fleet.trigger("web1", "a", ID);
        fleet.exit(0, 1);
        fleet.advanceSeconds(1);
        fleet.lockBriefly("a", "");
        fleet.lockBriefly("a", "");
        Future<ExitCode> code = triggerAndWait();
        fleet.advanceSeconds(60);
        assertThat(code.result()).isNull();
        fleet.exit(1, 1);
        fleet.advanceSeconds(2);

        assertThat(code.result()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void retryThatDiesWithTheLastNodeEndsTheWait() throws Exception {
        fleet.start(RETRIED, "web1");
        Future<ExitCode> code = triggerAndWait();
        fleet.exit(0, 1);
        fleet.advanceSeconds(120);
        assertThat(code.result()).isNull();
        fleet.kill("web1");
        fleet.advanceSeconds(80);

        assertThat(code.result()).isEqualTo(ExitCode.LOCK_LOST);
    }

    @Test
    void retryOfALaterTriggerIsNotTheAwaitedOutcome() throws Exception {
        fleet.start("indexers: { a: { onInterrupt: fail, retries: [30s] } }", "web1");
        Future<ExitCode> code = triggerAndWait();
        fleet.advanceSeconds(1);
        fleet.job("web1", "a").interrupt();
        fleet.exit(0, 143);
        fleet.trigger("web1", "a", "t2");
        fleet.exit(1, 1);
        fleet.advanceSeconds(40);
        fleet.exit(2, 0);
        fleet.advanceSeconds(2);

        assertThat(code.result()).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void queuedTriggerIsAwaitedOnlyWhileItIsStored() throws Exception {
        String jobs = "maxRuns: 1\nindexers: { a: {}, b: {} }";
        fleet.start(jobs, "web1");
        fleet.trigger("web1", "b", "other");
        Future<ExitCode> code = triggerAndWait();
        fleet.advanceSeconds(600);
        fleet.store().forget();
        fleet.advanceSeconds(600);
        assertThat(code.result()).as("the node has stored it again").isNull();
        fleet.kill("web1");
        fleet.store().forget();
        fleet.start(jobs, "web1");
        fleet.advanceSeconds(600);

        assertThat(code.result()).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void newIdStaysSkippedIfTheRunEndsBeforeTheNodeDecidesAgain() throws Exception {
        startAnotherRun();
        fleet.store().answersLost = true;
        Future<ExitCode> code = triggerAndWait();
        fleet.store().answersLost = false;
        fleet.exit(0, 0);
        fleet.advanceSeconds(5);

        assertThat(fleet.published("skipped", "reason")).containsExactly("held");
        assertThat(fleet.published("skipped", "holder")).containsExactly("web2");
        assertThat(code.result()).isEqualTo(ExitCode.HELD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resentIdThatWasSkippedGetsNoOtherRunsOutcome(boolean laterRun) throws Exception {
        startAnotherRun();
        assertThat(triggerAndWait().result()).isEqualTo(ExitCode.HELD);
        fleet.exit(0, 0);
        fleet.advanceSeconds(1);
        if (laterRun) {
            fleet.trigger("web2", "a", "later");
            fleet.exit(1, 0);
        }

        assertThat(triggerAndWait().result()).isEqualTo(ExitCode.HELD);
    }

    @Test
    void skipIsReadFromTheLedgerIfItsEventIsLost() throws Exception {
        startAnotherRun();
        TriggerWait wait = newWait();
        wait.published(1);
        fleet.trigger("web1", "a", ID);
        fleet.advanceSeconds(3);
        fleet.exit(0, 0);
        fleet.advanceSeconds(3);

        assertThat(wait.verdict().result().exitCode()).isEqualTo(ExitCode.HELD);
    }

    @Test
    void resentIdGetsItsOwnOutcomeAlthoughOtherIdsWereSkipped() throws Exception {
        fleet.start("indexers: { a: { onInterrupt: repeat } }", "web1");
        fleet.trigger("web1", "a", ID);
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", ID);
        fleet.trigger("web1", "a", "other");
        fleet.exit(0, 1);
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", "later");

        assertThat(triggerAndWait().result()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void skippedIdThatIsQueuedForATakeoverGetsTheTakeoversOutcome() throws Exception {
        fleet.start("indexers: { a: { onInterrupt: repeat } }", "web2");
        fleet.trigger("web2", "a", "earlier");
        fleet.advanceSeconds(1);
        fleet.trigger("web2", "a", ID);
        fleet.kill("web2");
        fleet.advanceSeconds(120);
        fleet.start("indexers: { a: { onInterrupt: repeat } }", "web1");
        assertThat(fleet.job("web1", "a").drain().succeeded()).isTrue();
        Future<ExitCode> code = triggerAndWait();
        fleet.advanceSeconds(60);
        assertThat(code.result()).isNull();
        fleet.start("indexers: { a: { onInterrupt: repeat } }", "web2");
        fleet.advanceSeconds(60);
        fleet.exit(1, 1);
        fleet.advanceSeconds(3);

        assertThat(code.result()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @ParameterizedTest
    @CsvSource({"0,DONE", "1,RUN_FAILED"})
    void queuedIdThatIsResentDuringItsRunGetsThatRunsOutcome(int exit, ExitCode expected) throws Exception {
        startRunForTwoQueuedIds();
        Future<ExitCode> code = triggerAndWait();
        fleet.advanceSeconds(30);
        assertThat(code.result()).isNull();
        fleet.exit(1, exit);
        fleet.advanceSeconds(3);

        assertThat(code.result()).isEqualTo(expected);
    }

    @Test
    void resentQueuedIdGetsTheOutcomeOfARunThatEndsBeforeTheLedgerIsRead() throws Exception {
        startRunForTwoQueuedIds();
        TriggerWait wait = answeredByOneOfTwoNodes();
        fleet.exit(1, 1);
        fleet.advanceSeconds(3);

        assertThat(wait.verdict().result().exitCode()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void resentIdThatWasQueuedBehindAnotherJobGetsItsRunsOutcome() throws Exception {
        fleet.start("maxRuns: 1\nindexers: { a: {}, b: {} }", "web1");
        fleet.trigger("web1", "b", "earlier");
        queueTwoIdsAndEndTheFirstRun();
        Future<ExitCode> code = triggerAndWait();
        fleet.exit(1, 1);
        fleet.advanceSeconds(3);

        assertThat(code.result()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "ended", "replaced", "replacement ended"})
    void idThatAnOlderNodeSkipsWithoutAMarkGetsNoOtherRunsOutcome(String run) throws Exception {
        marksSkippedIds = false;
        startAnotherRun();
        TriggerWait wait = answeredByOneOfTwoNodes();
        if (!run.equals("running")) {
            fleet.exit(0, 0);
        }
        if (run.startsWith("replace")) {
            fleet.trigger("web2", "a", "later");
        }
        if (run.equals("replacement ended")) {
            fleet.exit(1, 0);
        }
        fleet.advanceSeconds(3);

        assertThat(wait.verdict().result().exitCode()).isEqualTo(ExitCode.HELD);
    }

    /**
     * Returns a wait that only one of two nodes has answered. The missing answer delays the first read of the ledger.
     */
    private TriggerWait answeredByOneOfTwoNodes() {
        TriggerWait wait = newWait();
        wait.published(2);
        JsonObject answer = askNode("").result().orElseThrow();
        assertThat(answer.getString("reason")).isEqualTo("held");
        wait.onEvent(EventReader.read(answer).orElseThrow());
        return wait;
    }

    private void startRunForTwoQueuedIds() throws Exception {
        fleet.start("indexers: { a: { whenBusy: queue } }", "web1");
        fleet.trigger("web1", "a", "earlier");
        queueTwoIdsAndEndTheFirstRun();
    }

    private void queueTwoIdsAndEndTheFirstRun() {
        fleet.advanceSeconds(1);
        fleet.trigger("web1", "a", "first");
        fleet.trigger("web1", "a", ID);
        fleet.advanceSeconds(1);
        fleet.exit(0, 0);
        fleet.advanceSeconds(5);
        assertThat(fleet.published("lock-won", "triggerId")).containsExactly("earlier", "first");
    }

    private void startAnotherRun() throws Exception {
        fleet.start("indexers: { a: {} }", "web1", "web2");
        fleet.trigger("web2", "a", "earlier");
        fleet.advanceSeconds(1);
    }

    private TriggerWait newWait() {
        TriggerRequest request = new TriggerRequest(List.of("a"), ID, Optional.of(DAY));
        return new TriggerWait("a", request, this, fleet.time(), fleet.time(), event -> {});
    }

    private Future<ExitCode> triggerAndWait() {
        TriggerWait wait = newWait();
        wait.askNode("no Redis");
        return wait.verdict().map(Verdict::exitCode);
    }
}
