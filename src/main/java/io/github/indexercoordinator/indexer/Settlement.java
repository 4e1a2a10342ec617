package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.AtMostOnce;
import io.github.indexercoordinator.lock.Dependents;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.lock.SlotRun;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The ledger changes that follow from the end of a run. They are stored in the write that releases the lock, so that a
 * crash cannot store a result but lose the retry or the dependent runs that it causes.
 *
 * @param change applies the changes to a ledger; idempotent
 * @param retryIn the delay before the retry, if one follows
 * @param abandoned whether an interrupted run will not be repeated
 * @param indexes the Magento indexes that the run has changed
 */
record Settlement(UnaryOperator<Ledger> change, Optional<Duration> retryIn, boolean abandoned, List<String> indexes) {
    private Settlement(UnaryOperator<Ledger> change, Optional<Duration> retryIn, boolean abandoned) {
        this(change, retryIn, abandoned, List.of());
    }

    private Settlement(UnaryOperator<Ledger> change) {
        this(change, Optional.empty(), /* abandoned= */ false);
    }

    static Settlement ofSuccess(LastRun run, List<String> dependents) {
        return new Settlement(ledger -> Dependents.recordSuccess(settle(ledger, run), run.fence(), dependents));
    }

    /** Settles the run's triggers, and plans neither a retry nor a dependent run. */
    static Settlement withoutFollowUp(LastRun run) {
        return new Settlement(ledger -> settle(ledger, run));
    }

    /**
     * Completes a failed run, and plans a retry if the job has one left.
     *
     * @param now µs since 1970, by the stores' clock
     */
    static Settlement ofFailure(LastRun run, List<Duration> delays, Ledger known, long now) {
        return Retry.plan(known, run, delays, now)
                .map(retry -> new Settlement(
                        ledger -> retry.storeIn(settle(ledger, run)),
                        Optional.of(delays.get(retry.number() - 1)),
                        /* abandoned= */ false))
                .orElseGet(() -> withoutFollowUp(run));
    }

    /** Leaves an interrupted run pending, so that any node may repeat it. */
    static Settlement ofHandoff(LastRun run) {
        return new Settlement(
                ledger -> AtMostOnce.withdraw(ledger, run.ownerToken()).ended(run, /* completed= */ false));
    }

    static Settlement ofAbandoned(LastRun run) {
        return new Settlement(
                ledger -> AtMostOnce.abandon(ledger, run, run.info().endedAtMillis()),
                Optional.empty(),
                /* abandoned= */ true);
    }

    /**
     * The settlement of an {@code exec --slot}. As after any {@code exec}, queued triggers and retries stay pending.
     */
    static Settlement ofSlotRun(LastRun run, RunOutcome outcome, List<String> dependents) {
        if (!outcome.completed()) {
            return new Settlement(
                    ledger -> SlotRun.abandon(ledger, run, run.info().endedAtMillis()));
        }
        return new Settlement(ledger -> {
            Ledger ended = AbandonedRun.withdraw(ledger, run.fence()).ended(run, /* completed= */ false);
            return outcome.succeeded() ? Dependents.recordSuccess(ended, run.fence(), dependents) : ended;
        });
    }

    private static Ledger settle(Ledger ledger, LastRun run) {
        return AbandonedRun.withdraw(ledger, run.fence()).ended(run, /* completed= */ true);
    }

    /** Adds the indexes that the run has changed. They are recorded whatever the run's outcome is. */
    Settlement with(IndexChanges changes, LastRun run, Function<String, List<String>> dependentsOf) {
        UnaryOperator<Ledger> recorder = changes.recorder(run.fence(), dependentsOf);
        return new Settlement(
                ledger -> recorder.apply(change.apply(ledger)),
                retryIn,
                abandoned,
                changes.changed().stream().sorted().toList());
    }

    Released addTo(Released event) {
        return new Released(
                event.indexerId(),
                event.at(),
                event.run(),
                event.outcome(),
                event.detail(),
                event.repaired(),
                event.exitCode(),
                event.duration(),
                event.held(),
                event.outputTail(),
                event.killedChildren(),
                retryIn,
                abandoned,
                indexes);
    }
}
