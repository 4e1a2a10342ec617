package io.github.indexercoordinator.lock;

import static io.github.indexercoordinator.testing.LockInputs.observation;
import static io.github.indexercoordinator.testing.LockInputs.repeatableTerms;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a reader keeps a job's failure after the store has lost it. */
final class LostFailureTest {
    private static Ledger started(Ledger ledger, long seconds) {
        Duration now = Duration.ofSeconds(seconds);
        return Decision.decide(
                        ledger,
                        List.of(new TriggerRequest(Optional.of("t" + seconds), "test", now)),
                        observation(/* jobTaken= */ false, /* groupTaken= */ false, seconds * 1_000_000, now),
                        repeatableTerms("web1", /* queuesWhenBusy= */ false, Duration.ofDays(1)),
                        "web1:1:%016d".formatted(seconds))
                .ledger();
    }

    private static Ledger ended(Ledger ledger, String outcome, long seconds) {
        return ledger.ended(
                ledger.last().ended(RunOutcome.of(outcome), "", seconds * 1000), !outcome.equals("interrupted"));
    }

    private static int failuresAfter(String outcome) {
        Ledger known = ended(started(Ledger.NONE, 1), "failed", 2);
        Ledger stored = started(ended(started(Ledger.NONE, 3), outcome, 4), 5);
        return stored.supplementedBy(known).last().info().failures().times();
    }

    @Test
    void onlyASuccessClearsAFailureThatTheStoreHasLost() {
        assertThat(failuresAfter("interrupted")).isEqualTo(1);
        assertThat(failuresAfter("succeeded")).isZero();
    }

    @Test
    void revokedRunDoesNotClearAFailureThatTheStoreHasLost() {
        Ledger known = ended(started(Ledger.NONE, 1), "failed", 2);
        Ledger stored = started(started(Ledger.NONE, 3).revoked("ops", 4000), 5);

        assertThat(failures(stored.supplementedBy(known))).isEqualTo(failures(known));
    }

    @Test
    void runAfterAnOlderSnapshotKeepsTheNewestFailure() {
        Ledger snapshot = ended(started(Ledger.NONE, 1), "failed", 2);
        Ledger known = ended(started(snapshot, 3), "failed", 4);
        Ledger stored = started(snapshot, 5);

        assertThat(failures(stored.supplementedBy(known))).isEqualTo(failures(known));
    }

    @Test
    void newFailureAfterAnOlderSnapshotIsNotReplaced() {
        Ledger snapshot = ended(started(Ledger.NONE, 1), "failed", 2);
        Ledger known = ended(started(ended(started(snapshot, 3), "failed", 4), 5), "failed", 6);
        Ledger stored = ended(started(snapshot, 7), "failed", 8);

        assertThat(failures(stored.supplementedBy(known))).isEqualTo(failures(stored));
    }

    @Test
    void abandonmentThatTheStoreHasLostIsNotRestoredForACommandThatNeverStarted() {
        LastRun grant = new LastRun(1_000_000, "web1:1:0000000000000001", 0, RunInfo.exec("web1"));
        Ledger granted = SlotRun.mark(Ledger.NONE.execStarted(grant), "www-data");
        Ledger known = SlotRun.abandon(granted, grant.execEnded(RunOutcome.INTERRUPTED, 1000), 61_000);
        Ledger stored = SlotRun.withdraw(granted, grant.neverStarted(70_000));

        assertThat(failures(known).times()).isOne();
        assertThat(failures(stored.supplementedBy(known)).times()).isZero();
    }

    private static RunInfo.Failures failures(Ledger ledger) {
        return ledger.last().info().failures();
    }
}
