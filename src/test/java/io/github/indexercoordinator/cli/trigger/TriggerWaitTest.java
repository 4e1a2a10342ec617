package io.github.indexercoordinator.cli.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.TriggerRefusal;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.cli.trigger.ObservedRun.Stage;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the result of a trigger for various sequences of events and ledger states, in virtual time. */
final class TriggerWaitTest implements TriggerWait.Source {
    private static final String ID = "t1";
    private static final long FENCE = 100;

    private final VirtualTime time = new VirtualTime();
    private final List<JsonObject> history = new ArrayList<>();
    private Future<TriggerState> state = Future.succeededFuture(
            stateOf(Optional.of(run(1, "earlier", Stage.FINAL, "succeeded")), false, Optional.empty(), false, false));
    private Future<Optional<JsonObject>> httpAnswer = Future.failedFuture("no node");
    private TriggerWait wait = create(Optional.of(Duration.ofDays(1)));

    @Override
    public Future<TriggerState> state() {
        return state;
    }

    @Override
    public Future<History.Page> history(TriggerState of) {
        return Future.succeededFuture(new History.Page(
                history.stream()
                        .map(event -> EventEntry.atItsOwnTime(event.copy().put("at", "2026-11-30T16:00:00Z")))
                        .toList(),
                Optional.empty(),
                Instant.EPOCH,
                // The history of a new Redis is complete only from shortly before these events, not for the whole
                // period.
                Optional.of(Instant.EPOCH.plusMillis(1)),
                Optional.empty()));
    }

    @Override
    public Future<Optional<JsonObject>> askNode(String reason) {
        return httpAnswer;
    }

    @ParameterizedTest
    @CsvSource({
        "lock-won,trigger,DONE",
        "queued,group,DONE",
        "skipped,held,DONE",
        "skipped,duplicate,DONE",
        "skipped,paused,DONE",
        "skipped,disabled,DONE",
        "skipped,future-reason,DONE",
        "skipped,unavailable,UNAVAILABLE",
        "skipped,draining,UNAVAILABLE",
        "skipped,not-eligible,UNAVAILABLE",
        "skipped,given-up,RUN_FAILED",
        "trigger-rejected,,USAGE"
    })
    void triggerSucceedsOnlyIfANodeConfirmsIt(String name, String reason, ExitCode expected) {
        wait = create(Optional.empty());
        wait.published(1);
        receive(event(name).put("reason", reason));
        assertThat(code()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, Redis is unavailable", "false, its lock stores are unavailable"})
    void storeOutageReportedOverHttpNamesTheTriggerIdForARetry(boolean lacksRedis, String cause) {
        httpAnswer = refusedAs("unavailable", null);
        if (lacksRedis) {
            wait.publishingFailed("any wording");
        } else {
            wait.askNode("any wording");
        }
        String message =
                "not started yet: " + cause + "; the job may still run, so retry with the same id (" + ID + ")";
        assertThat(wait.verdict().result()).isEqualTo(Verdict.refusal(ExitCode.UNAVAILABLE, message));
    }

    private static Future<Optional<JsonObject>> refusedAs(String reason, @Nullable Long remainingWaitMs) {
        JsonObject error = JsonObject.of("reason", reason, "remainingWaitMs", remainingWaitMs);
        return Future.failedFuture(new TriggerRefusal("any wording", error));
    }

    private void startSlotCall() {
        startSlotCall(/* waitsForStore= */ true);
    }

    private void startSlotCall(boolean waitsForStore) {
        TriggerRequest request = new TriggerRequest(List.of("price"), ID, Optional.empty())
                .withCall(new TriggerRequest.Call(time.now(), waitsForStore));
        wait = new TriggerWait("price", request, this, time, time, event -> {});
        state = Future.failedFuture("down");
    }

    @ParameterizedTest
    @CsvSource({"unavailable, not started yet: its lock stores", "not-eligible, not started: no running node"})
    void refusalIsRecognizedByItsReasonWhateverItsWording(String reason, String message) {
        httpAnswer = refusedAs(reason, null);

        wait.askNode("no node is subscribed");

        assertThat(wait.verdict().result().message()).startsWith(message);
    }

    @Test
    void triggerOnAClusterWithoutAnyNodeFailsAfterWaitingForAnAnswer() {
        wait.allowForUncountedNodes();
        wait.askNode("no node is subscribed");

        assertWaitsFor(8);
        assertThat(codeAfter(4)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void slotCallRetriesItsNodeUntilTheTriggerIsDecided() {
        startSlotCall();
        httpAnswer = refusedAs("unavailable", 300_000L);
        wait.publishingFailed("Redis is unavailable");
        assertWaitsFor(90);

        httpAnswer = Future.succeededFuture(Optional.of(event("lock-won")));

        assertThat(codeAfter(2)).isEqualTo(ExitCode.DONE);
    }

    @Test
    void slotCallFailsWhenTheNodeReportsNoRemainingWait() {
        startSlotCall();
        httpAnswer = refusedAs("unavailable", 1_000L);
        wait.publishingFailed("Redis is unavailable");

        httpAnswer = refusedAs("unavailable", 0L);

        assertThat(codeAfter(1)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void slotCallWaitsForItsNodeOnlyUntilTheGracePeriodEnds() {
        startSlotCall();
        httpAnswer = refusedAs("unavailable", 60_000L);
        wait.publishingFailed("Redis is unavailable");

        httpAnswer = refusedAs("draining", null);
        assertWaitsFor(10);
        httpAnswer = Future.failedFuture("no node");
        assertWaitsFor(48);
        assertThat(codeAfter(4)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void slotCallFailsAtOnceIfItsNodeIsDownOrGrantsNoWait() {
        for (Future<Optional<JsonObject>> answer : List.of(httpAnswer, refusedAs("unavailable", null))) {
            startSlotCall();
            httpAnswer = answer;

            wait.publishingFailed("Redis is unavailable");

            assertThat(code()).isEqualTo(ExitCode.UNAVAILABLE);
        }
    }

    @Test
    void slotCallForwardedByTheLauncherDoesNotWaitForAStore() {
        startSlotCall(/* waitsForStore= */ false);
        httpAnswer = refusedAs("unavailable", 60_000L);

        wait.publishingFailed("Redis is unavailable");

        assertThat(code()).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void slotCallSendsItsAgeOverRedisAndHttp() {
        TriggerRequest request = new TriggerRequest(List.of("price"), ID, Optional.empty())
                .withCall(new TriggerRequest.Call(Duration.ofSeconds(1), /* waitsForStore= */ false));
        Duration now = Duration.ofSeconds(6);

        assertThat(List.of(request.messageAt(now), request.bodyAt(now)))
                .extracting(json -> json.getLong("calledMsAgo"))
                .containsOnly(5000L);
    }

    /** Redis is up, but a required MySQL is not. */
    @Test
    void slotCallThatAllNodesRefuseOverRedisWaitsOnOneNode() {
        startSlotCall();
        httpAnswer = refusedAs("unavailable", 60_000L);
        wait.published(1);
        receive(skipped("unavailable"));
        assertWaitsFor(30);

        httpAnswer = Future.succeededFuture(Optional.of(event("lock-won")));

        assertThat(codeAfter(2)).isEqualTo(ExitCode.DONE);
    }

    @Test
    void triggerWaitsForTheWinnerIfASkipArrivesFirst() {
        wait = create(Optional.empty());
        wait.published(3);
        receive(skipped("held"));
        assertWaitsFor(1);
        receive(event("lock-won").put("node", "web2"));
        assertThat(code()).isEqualTo(ExitCode.DONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void skipIsConfirmedIfTheOtherReceiversDoNotAnswer(boolean ledgerIsDown) {
        wait = create(Optional.empty());
        if (ledgerIsDown) {
            state = Future.failedFuture("down");
        }
        wait.published(2);
        receive(skipped("held"));
        assertThat(codeAfter(2)).isEqualTo(ExitCode.DONE);
    }

    @Test
    void triggerSucceedsIfOneNodeConfirmsItDespiteRefusals() {
        wait = create(Optional.empty());
        wait.published(2);
        receive(skipped("unavailable"), skipped("unavailable"), event("trigger-rejected"));
        assertWaitsFor(5);
        receive(event("lock-won").put("node", "web2"));
        assertThat(code()).isEqualTo(ExitCode.DONE);
    }

    @Test
    void eventsOfOtherTriggersAndJobsDoNotConfirmATrigger() {
        wait.published(1);
        receive(
                released(FENCE, "succeeded").put("triggerId", "other"),
                released(FENCE, "succeeded").put("indexer", "stock"),
                event("trigger-rejected").putNull("indexer").put("error", "unknown indexer \"stock\""));
        assertWaitsFor(9);
        assertThat(codeAfter(1)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void triggerWithoutAResponseOverRedisFallsBackToHttp() {
        wait = create(Optional.empty());
        httpAnswer = Future.succeededFuture(Optional.of(event("lock-won")));
        wait.published(1);
        assertThat(codeAfter(10)).isEqualTo(ExitCode.DONE);
    }

    @Test
    void httpResponseWithoutADecisionDoesNotConfirmATrigger() {
        wait = create(Optional.empty());
        state = Future.failedFuture("down");
        httpAnswer = Future.succeededFuture(Optional.empty());
        wait.askNode("no Redis");
        assertThat(codeAfter(10)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void earlierRunWithTheSameExpiredIdDoesNotConfirmATrigger() {
        state = Future.succeededFuture(
                stateOf(Optional.of(run(1, ID, Stage.FINAL, "succeeded")), false, Optional.empty(), false, false));
        wait.published(1);
        assertThat(codeAfter(10)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec", "exec php 7 of root"})
    void queuedTriggerIgnoresAnExecThatTakesTheLockFirst(String source) {
        wait.published(1);
        receive(
                event("queued").put("since", FENCE),
                released(FENCE - 1, "succeeded").put("triggerId", "other"),
                released(FENCE + 1, "succeeded").putNull("triggerId").put("source", source));
        assertWaitsFor(600);
        // Older nodes label the job's run with the source of that exec.
        receive(
                event("lock-won")
                        .put("fence", FENCE + 2)
                        .put("reason", "queued")
                        .putNull("triggerId")
                        .put("source", source),
                released(FENCE + 2, "failed").putNull("triggerId").put("source", source));
        assertThat(code()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void triggerSkippedByTwoNodesOfTheSameNameExitsAsHeld() {
        wait.published(2);
        receive(skipped("held"), skipped("held"));
        ledger(run(FENCE, "other", Stage.FINAL, "succeeded"));
        assertThat(codeAfter(2)).isEqualTo(ExitCode.HELD);
    }

    @Test
    void heldSkipTakesPrecedenceOverAnotherNodesDuplicateSkip() {
        wait.published(2);
        receive(skipped("held"));
        ledger(run(FENCE, "other", Stage.FINAL, "succeeded"));
        receive(skipped("duplicate").put("node", "web2"));
        assertThat(code()).isEqualTo(ExitCode.HELD);
    }

    @Test
    void duplicateTriggerWhoseIdWasNeverStoredExitsAsHeld() {
        wait.published(1);
        receive(skipped("duplicate"));
        assertThat(code()).isEqualTo(ExitCode.HELD);
    }

    @Test
    void resentQueuedIdFollowsItsRunThroughANodesApi() {
        JsonObject lastRun = JsonObject.of("fence", FENCE, "triggerId", "other", "source", "cli");
        state = Future.succeededFuture(
                TriggerState.of(JsonObject.of("held", true, "waitedForLastRun", true, "lastRun", lastRun)));
        wait.published(1);
        receive(skipped("held"));
        assertWaitsFor(600);
        receive(released(FENCE, "failed").put("triggerId", "other"));
        assertThat(code()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void secondCallerOfASlotFollowsItsRun() {
        ledger(run(FENCE, ID, Stage.RUNNING, ""));
        wait.published(1);
        receive(skipped("held"));
        assertWaitsFor(600);
        ledger(run(FENCE, ID, Stage.FINAL, "timed-out"));
        assertThat(codeAfter(2)).isEqualTo(ExitCode.RUN_FAILED);
    }

    @ParameterizedTest
    @ValueSource(strings = {ID, "merged"})
    void duplicateTriggerReportsItsOwnRunFromTheHistory(String namedAfter) {
        ledger(run(FENCE + 9, "later", Stage.FINAL, "succeeded"));
        history.add(released(FENCE + 9, "succeeded").put("triggerId", "later"));
        history.add(released(FENCE + 1, "failed").put("triggerId", namedAfter));
        history.add(released(FENCE - 1, "succeeded").put("triggerId", "earlier"));
        wait.published(1);
        receive(skipped("duplicate"));
        assertThat(code()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void duplicateTriggerHasAnUnknownOutcomeIfItsRunWasTrimmed() {
        ledger(run(FENCE + 9, "later", Stage.FINAL, "failed"));
        history.add(released(FENCE + 9, "failed").put("triggerId", "later"));
        wait.published(1);
        receive(skipped("duplicate"));
        assertThat(code()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(wait.verdict().result().message()).contains("unknown");
    }

    @Test
    void laterRunDoesNotReplaceAMissedOutcome() {
        wait.published(1);
        receive(event("lock-won").put("fence", FENCE));
        ledger(run(FENCE + 9, "later", Stage.FINAL, "succeeded"));
        assertThat(codeAfter(10)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void triggerWaitFollowsRetriesToTheFinalOutcome() {
        ledger(run(FENCE, ID, Stage.AWAITS_RETRY, "failed"));
        wait.published(1);
        receive(
                released(FENCE, "failed").put("retryInMs", 1),
                released(FENCE + 1, "failed").put("source", "retry").put("retryInMs", 1));
        assertWaitsFor(600);
        receive(released(FENCE + 2, "succeeded").put("source", "retry"));
        assertThat(code()).isEqualTo(ExitCode.DONE);
    }

    @Test
    void runThatReplacesAPendingRetryEndsTheTriggerWait() {
        wait.published(1);
        receive(
                released(FENCE, "failed").put("retryInMs", 1),
                released(FENCE + 1, "failed").put("triggerId", "later").put("retryInMs", 1));
        assertThat(code()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void triggerWaitFollowsAHandoff() {
        wait.published(1);
        receive(released(FENCE, "interrupted"), released(FENCE + 1, "succeeded"));
        assertThat(code()).isEqualTo(ExitCode.DONE);
    }

    @ParameterizedTest
    @CsvSource({"RUNNING,'',LOCK_LOST", "AWAITS_REPEAT,lock-lost,LOCK_LOST", "AWAITS_REPEAT,interrupted,RUN_FAILED"})
    void runThatIsNotRepeatedFailsOnceItsLockStaysFree(Stage stage, String outcome, ExitCode expected) {
        ledger(run(FENCE, ID, Stage.RUNNING, ""));
        wait.published(1);
        assertWaitsFor(600);
        state = Future.succeededFuture(
                stateOf(Optional.of(run(FENCE, ID, stage, outcome)), false, Optional.of(FENCE), false, false));
        assertWaitsFor(9);
        assertThat(codeAfter(3)).isEqualTo(expected);
    }

    @Test
    void unknownOutcomeFromANewerNodeIsAFinalFailure() {
        wait.published(1);
        receive(released(FENCE, "out-of-memory"));
        assertThat(code()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void abandonedRunEndsTheTriggerWaitAsAFailure() {
        wait.published(1);
        receive(released(FENCE, "interrupted").put("abandoned", true));
        assertThat(code()).isEqualTo(ExitCode.RUN_FAILED);
    }

    @Test
    void revokedLockEndsTheTriggerWaitButATakenLockDoesNot() {
        wait.published(1);
        receive(event("lock-lost").put("cause", "taken"));
        assertWaitsFor(1);
        receive(event("lock-lost").put("cause", "revoked"));
        assertThat(code()).isEqualTo(ExitCode.LOCK_LOST);
    }

    @Test
    void startedRunIsAwaitedThroughAnOutageUntilTheTimeLimit() {
        wait = create(Optional.of(Duration.ofMinutes(1)));
        state = Future.failedFuture("down");
        wait.published(1);
        receive(event("lock-won"));
        assertWaitsFor(59);
        assertThat(codeAfter(1)).isEqualTo(ExitCode.ELAPSED);
    }

    private TriggerWait create(Optional<Duration> limit) {
        return new TriggerWait("price", new TriggerRequest(List.of("price"), ID, limit), this, time, time, event -> {});
    }

    private void ledger(ObservedRun last) {
        boolean running = last.stage() == Stage.RUNNING;
        state = Future.succeededFuture(
                stateOf(Optional.of(last), running, Optional.of(FENCE), !running, last.stage() == Stage.AWAITS_RETRY));
    }

    private void receive(JsonObject... events) {
        for (JsonObject event : events) {
            wait.onEvent(EventReader.read(event).orElseThrow());
        }
    }

    private void assertWaitsFor(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
        assertThat(wait.verdict().result()).isNull();
    }

    private ExitCode codeAfter(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
        return code();
    }

    private ExitCode code() {
        assertThat(wait.verdict().isComplete()).as("decided").isTrue();
        return wait.verdict().result().exitCode();
    }

    private static TriggerState stateOf(
            Optional<ObservedRun> last, boolean locked, Optional<Long> wanted, boolean done, boolean retryPending) {
        return new TriggerState(
                last,
                Optional.empty(),
                locked,
                wanted,
                done,
                /* skipped= */ false,
                /* waitedForLastRun= */ false,
                Optional.empty(),
                retryPending,
                /* lost= */ false);
    }

    private static ObservedRun run(long fence, String id, Stage stage, String outcome) {
        return new ObservedRun(fence, id, ObservedRun.Origin.TRIGGER, stage, RunOutcome.of(outcome), "");
    }

    private static JsonObject released(long fence, String outcome) {
        return event("released").put("fence", fence).put("outcome", outcome);
    }

    private static JsonObject skipped(String reason) {
        return event("skipped").put("reason", reason);
    }

    private static JsonObject event(String name) {
        return JsonObject.of("event", name, "indexer", "price", "node", "web1", "triggerId", ID);
    }
}
