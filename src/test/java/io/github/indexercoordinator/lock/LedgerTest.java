package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how copies of a ledger are compared and merged, and which changes settle a trigger. */
final class LedgerTest {
    private static final Ledger.Request FIRST = new Ledger.Request("first", "test", 1);
    private static final Ledger.Request SECOND = new Ledger.Request("second", "test", 2);
    private static final Pause PAUSE = new Pause(1, 9_000_000, "ops", "", 1);
    private static final LedgerField<String> FIELD =
            new LedgerField<>("note", text -> JsonObject.of("text", text), json -> json.getString("text"));

    private static final Ledger RUNNING = started(Ledger.NONE, 1_000_000);
    private static final Ledger COMPLETED = ended(RUNNING, RunOutcome.SUCCEEDED, 2_000);
    private static final Ledger INTERRUPTED = ended(RUNNING, RunOutcome.INTERRUPTED, 2_000);
    private static final Ledger QUEUED = RUNNING.requested(1_500_000, SECOND);

    private static Ledger started(Ledger ledger, long fence) {
        RunInfo info = RunInfo.started("web1", FIRST, RunInfo.Reason.TRIGGER, fence);
        return ledger.started(
                new LastRun(fence, "run" + fence, 1, info.after(ledger.last().info())));
    }

    private static Ledger ended(Ledger ledger, RunOutcome outcome, long atMillis) {
        return ledger.ended(ledger.last().ended(outcome, "", atMillis), outcome.completed());
    }

    private static Ledger execStarted(Ledger ledger, long fence) {
        return ledger.execStarted(new LastRun(fence, "exec", 0, RunInfo.exec("web2")));
    }

    /** Each pair differs in one part, and its first ledger is the older one. */
    static Stream<List<Ledger>> changes() {
        return Stream.of(
                List.of(Ledger.NONE, execStarted(Ledger.NONE, 1)),
                List.of(Ledger.NONE, Ledger.NONE.requested(1, FIRST)),
                List.of(Ledger.NONE, Ledger.NONE.paused(PAUSE)),
                List.of(Ledger.NONE, DroppedTrigger.record(Ledger.NONE, 1_000)),
                List.of(Ledger.NONE, WaitingCalls.record(Ledger.NONE, Instant.ofEpochSecond(1), Instant.EPOCH)),
                List.of(RUNNING, execStarted(RUNNING, 3_000_000)),
                List.of(RUNNING, INTERRUPTED),
                List.of(RUNNING, QUEUED),
                List.of(RUNNING, RUNNING.cancelledUpTo(RUNNING.fence())),
                List.of(RUNNING, RUNNING.paused(PAUSE)),
                List.of(RUNNING.with(FIELD, 1, "old"), RUNNING.with(FIELD, 2, "new")));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void olderCopyIsBehindAndLosesTheMerge(List<Ledger> change) {
        Ledger older = change.get(0);
        Ledger newer = change.get(1);

        assertThat(older.isBehind(newer)).isTrue();
        assertThat(newer.isBehind(older)).isFalse();
        assertThat(newer.isBehind(newer)).isFalse();
        assertThat(List.of(older.merge(newer), newer.merge(older), older.supplementedBy(newer)))
                .containsOnly(newer);
    }

    @Test
    void deletedLedgerOfAJobThatNeverRanIsNotRestored() {
        assertThat(Ledger.NONE.isBehind(Ledger.NONE.with(FIELD, 1, "note"))).isFalse();
    }

    @Test
    void mergeCombinesTheResultAndTheQueuedTriggerOfTwoCopies() {
        Ledger queued = QUEUED.withTriggerIds(Map.of("a", 1L, "b", 5L));
        Ledger completed = COMPLETED.withTriggerIds(Map.of("b", 2L, "c", 3L));

        assertThat(List.of(queued.merge(completed), completed.merge(queued))).allSatisfy(merged -> {
            assertThat(merged.last()).isEqualTo(COMPLETED.last());
            assertThat(merged.hasQueuedTrigger()).isTrue();
            assertThat(merged.nextTrigger()).isEqualTo(SECOND);
            assertThat(merged.triggerIds()).isEqualTo(Map.of("a", 1L, "b", 5L, "c", 3L));
        });
    }

    @Test
    void runsWithTheSameFencingTokenMergeToTheSameRunInEitherOrder() {
        LastRun run = RUNNING.last();
        Ledger rival = Ledger.NONE.started(new LastRun(run.fence(), "rival", run.tries(), run.info()));
        Ledger lateResult = ended(RUNNING, RunOutcome.SUCCEEDED, 3_000);

        assertThat(RUNNING.merge(rival)).isEqualTo(rival.merge(RUNNING));
        assertThat(List.of(INTERRUPTED.merge(lateResult), lateResult.merge(INTERRUPTED)))
                .containsOnly(lateResult);
    }

    @Test
    void onlyACompletedRunIsSettled() {
        assertThat(List.of(RUNNING, INTERRUPTED)).allMatch(Ledger::hasPendingRun);
        assertThat(List.of(RUNNING, INTERRUPTED)).noneMatch(Ledger::hasQueuedTrigger);
        assertThat(COMPLETED.hasPendingRun()).isFalse();
    }

    @Test
    void queuedTriggerSurvivesEveryEndOfTheCurrentRun() {
        assertThat(List.of(
                        ended(QUEUED, RunOutcome.SUCCEEDED, 2_000),
                        QUEUED.givenUp(2_000),
                        QUEUED.revoked("ops", 2_000)))
                .allMatch(Ledger::hasQueuedTrigger);
    }

    @Test
    void lateResultOfAnEarlierRunDoesNotChangeALaterRun() {
        Ledger later = started(RUNNING, 3_000_000);
        Ledger laterCompleted = ended(later, RunOutcome.SUCCEEDED, 4_000);

        assertThat(later.ended(COMPLETED.last(), true).hasPendingRun()).isTrue();
        assertThat(laterCompleted.ended(COMPLETED.last(), true)).isEqualTo(laterCompleted);
    }

    @Test
    void revocationSettlesAJobRunButKeepsATriggerQueuedBehindAnExec() {
        assertThat(RUNNING.revoked("ops", 2_000).hasPendingRun()).isFalse();
        assertThat(execStarted(QUEUED, 3_000_000).revoked("ops", 4_000).hasQueuedTrigger())
                .isTrue();
    }

    @Test
    void triggerNoNewerThanTheQueuedTriggerChangesNothing() {
        assertThat(QUEUED.requested(QUEUED.wantedFence(), FIRST)).isEqualTo(QUEUED);
        assertThat(QUEUED.requested(QUEUED.wantedFence() - 1, FIRST)).isEqualTo(QUEUED);
    }

    @Test
    void triggerWaitsFromItsArrivalOrFromTheEndOfThePreviousRun() {
        assertThat(Ledger.NONE.requested(1, SECOND).waitingSince()).contains(Instant.ofEpochMilli(2));
        assertThat(ended(QUEUED, RunOutcome.SUCCEEDED, 2_000).waitingSince()).contains(Instant.ofEpochMilli(2_000));
        assertThat(Ledger.NONE.requested(1, Ledger.Request.NONE).waitingSince()).isEmpty();
        assertThat(COMPLETED.waitingSince()).isEmpty();
    }

    @Test
    void ledgerFieldAppliesOnlyToItsOwnRun() {
        Ledger noted = RUNNING.with(FIELD, 2, "note");

        assertThat(noted.get(FIELD, 2)).contains("note");
        assertThat(List.of(noted.get(FIELD, 1), noted.get(FIELD, 3))).containsOnly(Optional.empty());
        assertThat(noted.with(FIELD, 1, "late")).isEqualTo(noted);
    }

    @Test
    void newestWriteWinsEvenIfTheClockWasSetBack() {
        Ledger written = Ledger.NONE.withNewest(FIELD, 9, "old").withNewest(FIELD, 1, "new");

        assertThat(written.get(FIELD)).map(LedgerField.Tagged::value).contains("new");
    }

    @Test
    void failureThatAStoreHasLostCountsUntilARunSucceeds() {
        Ledger failed = ended(RUNNING, RunOutcome.FAILED, 2_000);
        Ledger afterLoss = started(Ledger.NONE, 3_000_000);
        Ledger succeeded = ended(afterLoss, RunOutcome.SUCCEEDED, 4_000);

        Ledger supplemented = afterLoss.supplementedBy(failed);

        assertThat(supplemented.last().info().failures().times()).isOne();
        assertThat(RunStats.of(supplemented).failureOn("web1")).isPresent();
        assertThat(succeeded.supplementedBy(failed).last().info().failures().times())
                .isZero();
    }

    @Test
    void newerResultReplacesALostFailureEvenIfItsNodesClockIsBehind() {
        Ledger failedOnce = ended(RUNNING, RunOutcome.FAILED, 2_000);
        Ledger failedTwice = ended(started(failedOnce, 3_000_000), RunOutcome.FAILED, 9_000);
        Ledger next = started(failedOnce, 5_000_000);

        assertThat(List.of(ended(next, RunOutcome.SUCCEEDED, 6_000), ended(next, RunOutcome.FAILED, 6_000)))
                .allSatisfy(stored ->
                        assertThat(stored.supplementedBy(failedTwice).last()).isEqualTo(stored.last()));
    }

    @Test
    void successBeforeALostFailureDoesNotClearTheFailure() {
        Ledger failed = ended(started(COMPLETED, 3_000_000), RunOutcome.FAILED, 4_000);
        Ledger known = started(failed, 5_000_000);
        Ledger restored = started(COMPLETED, 7_000_000);

        assertThat(restored.supplementedBy(known).last().info().failures().times())
                .isOne();
    }
}
