package io.github.indexercoordinator.magento.plan;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class StaleMarkRuleTest {
    private static final IndexerState IN_THE_RUN = working("2026-11-30 10:00:05");
    private static final IndexerState LONG_BEFORE = working("2026-11-29 10:00:00");
    private static final IndexerState AFTER_THE_RUN = working("2026-11-30 10:00:20");

    private static IndexerState working(String since) {
        return new IndexerState("working", since);
    }

    private static RunInfo run(RunOutcome outcome, String detail) {
        return new RunInfo(
                "web1",
                "",
                "redis",
                "",
                Reason.TRIGGER,
                1,
                "",
                "",
                Instant.parse("2026-11-30T10:00:00Z").toEpochMilli(),
                outcome,
                detail,
                Instant.parse("2026-11-30T10:00:10Z").toEpochMilli(),
                RunInfo.Failures.NONE);
    }

    private static StaleMarkRule afterRun(RunOutcome outcome) {
        return new StaleMarkRule(false, run(outcome, ""));
    }

    @Test
    void markOfAnyAgeIsStaleIfTheRunRepeatsAnInterruptedRun() {
        RunInfo unfinished = run(RunOutcome.INTERRUPTED, "");
        assertTrue(new StaleMarkRule(true, unfinished).isStale(LONG_BEFORE));
    }

    @Test
    void markSetDuringATimedOutOrFailedRunIsStale() {
        assertTrue(afterRun(RunOutcome.TIMED_OUT).isStale(IN_THE_RUN));
        assertTrue(afterRun(RunOutcome.FAILED).isStale(IN_THE_RUN));
    }

    @Test
    void markSetOutsideThePreviousRunIsNotStale() {
        assertFalse(afterRun(RunOutcome.TIMED_OUT).isStale(LONG_BEFORE));
        assertFalse(afterRun(RunOutcome.TIMED_OUT).isStale(AFTER_THE_RUN));
        assertFalse(afterRun(RunOutcome.TIMED_OUT).isStale(working("")));
    }

    @Test
    void markIsNotStaleIfThePreviousRunSucceededOrWasLockedOut() {
        assertFalse(afterRun(RunOutcome.SUCCEEDED).isStale(IN_THE_RUN));
        assertFalse(new StaleMarkRule(false, run(RunOutcome.FAILED, "magento-locked")).isStale(IN_THE_RUN));
    }

    @Test
    void markIsNeverStaleByAgeAlone() {
        assertFalse(new StaleMarkRule(false, RunInfo.NONE).isStale(LONG_BEFORE));
    }

    @Test
    void validIndexerStateIsNotAStaleMark() {
        RunInfo unfinished = run(RunOutcome.INTERRUPTED, "");
        assertFalse(new StaleMarkRule(true, unfinished).isStale(new IndexerState("valid", "2026-11-30 10:00:05")));
    }
}
