package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LedgerField.Tagged;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The rules of {@code onInterrupt: fail}. The write that grants such a run also stores a <em>mark</em> for it in the
 * ledger, so every node treats the run the same way whatever its own configuration says. A marked run that loses its
 * lock without completing is <em>abandoned</em>: it is recorded as a failure instead of being repeated.
 */
public final class AtMostOnce {
    /** The owner token of the marked run; empty once the mark is withdrawn. */
    private static final LedgerField<String> MARK =
            new LedgerField<>("once", token -> JsonObject.of("run", token), json -> json.getString("run", ""));

    private AtMostOnce() {}

    /** Whether the job is failing, and its latest failure is an abandoned run. */
    public static boolean lastFailureWasAbandoned(Ledger ledger) {
        return ledger.last().info().failures().error().abandoned();
    }

    /** Marks the ledger's last run, which has just been granted. */
    static Ledger mark(Ledger granted) {
        return granted.with(MARK, granted.fence(), granted.last().ownerToken());
    }

    /** Whether the ledger's last run is marked. */
    static boolean isMarked(Ledger ledger) {
        return ledger.get(MARK, ledger.fence()).isPresent();
    }

    /**
     * Withdraws the mark, so that another node may start the run. Only the token's owner may call this, and only if the
     * command never started, or has saved its progress and stopped for a deployment.
     */
    public static Ledger withdraw(Ledger ledger, String token) {
        return ledger.get(MARK)
                .filter(mark -> mark.value().equals(token))
                .map(mark -> requeueWithdrawn(ledger.with(MARK, mark.fence(), "")))
                .orElse(ledger);
    }

    /**
     * Requests a run in place of one that was abandoned before the withdrawal of its mark had arrived, unless an
     * operator has cancelled it or a later run has completed.
     */
    static Ledger requeueWithdrawn(Ledger ledger) {
        long fence = ledger.settledFence();
        boolean isWithdrawn = ledger.get(MARK, fence).filter(String::isEmpty).isPresent();
        if (!isWithdrawn
                || AbandonedRun.of(ledger, fence).isEmpty()
                || Cancellation.lastRequest(ledger).toEpochMilli() >= fence / 1000) {
            return ledger;
        }
        Ledger reopened = AbandonedRun.withdraw(ledger, fence);
        if (reopened.hasPendingRun()) {
            return reopened;
        }
        // The trigger's id must count as unserved again, or the new run would not carry it.
        Map<String, Long> ids = new HashMap<>(ledger.triggerIds());
        ids.computeIfPresent(TriggerRequest.key(ledger.nextTrigger().triggerId()), (id, want) -> fence + 1);
        return reopened.withTriggerIds(ids).requested(fence + 1, ledger.nextTrigger());
    }

    /**
     * Removes this class's mark and that of {@link SlotRun} for one decision, so that the decision does not abandon a
     * run that may still be alive. Merging the result with a marked copy restores both.
     */
    static Ledger hideMark(Ledger ledger) {
        Map<String, LedgerField.Stored> fields = new HashMap<>(ledger.fields());
        fields.remove(MARK.name());
        fields.remove(SlotRun.MARK.name());
        return new Ledger(
                ledger.last(),
                ledger.wantedFence(),
                ledger.settledFence(),
                ledger.nextTrigger(),
                ledger.pause(),
                ledger.triggerIds(),
                fields);
    }

    /**
     * Records an interrupted run as a failure at this time, in milliseconds since 1970, so that it is not repeated.
     * Idempotent.
     */
    public static Ledger abandon(Ledger ledger, LastRun ended, long atMillis) {
        RunInfo info = ended.info().abandoned(RunError.ABANDONED, atMillis, ended.id());
        LastRun failed = new LastRun(ended.fence(), ended.ownerToken(), 0, info);
        return AbandonedRun.record(ledger, failed, atMillis).ended(failed, /* completed= */ true);
    }

    /**
     * Abandons a marked run or an {@code exec --slot} whose lock has expired. Returns empty if there is no such run.
     *
     * @param token the caller's owner token. A run with this token has not started yet, and is not abandoned.
     */
    static Optional<Ledger> abandonExpired(Ledger ledger, LockObservation locks, String token) {
        if (locks.doubt() != LockObservation.Doubt.NONE) {
            return Optional.empty();
        }
        return unsettledMark(ledger)
                .filter(mark ->
                        hasLostLock(ledger, mark, locks) && !mark.value().equals(token))
                .map(mark -> abandonMarked(ledger, mark, locks.clockMicros() / 1000))
                .or(() -> SlotRun.abandonExpired(ledger, locks, token))
                .map(next -> locks.missingStores().isEmpty()
                        ? next
                        : AbandonedRun.withUnknown(next, ledger.fence(), /* unknown= */ true));
    }

    /**
     * Whether the marked run no longer holds its lock. The lock need not be free, because an {@code exec} of several
     * jobs can take it before any node has noticed the expiry.
     */
    private static boolean hasLostLock(Ledger ledger, Tagged<String> mark, LockObservation locks) {
        // Version 0.3 leaves the mark in place when it undoes a grant. The lock's holder may then be running the same
        // trigger, so such a mark counts as lost only when the lock is free.
        boolean inProgress = Decision.isRunning(ledger, mark.value());
        return inProgress ? !locks.heldByLastRun() : !locks.jobTaken();
    }

    private static Ledger abandonMarked(Ledger ledger, Tagged<String> mark, long now) {
        RunInfo info = ledger.last().info();
        // The run may have completed during a store outage. Record the earliest possible end time, so that the run's
        // own release wins the merge if it arrives later.
        LastRun ended = new LastRun(mark.fence(), mark.value(), 0, info)
                .ended(RunOutcome.INTERRUPTED, "", Math.max(info.startedAtMillis(), info.endedAtMillis() + 1));
        return abandon(ledger, ended, now);
    }

    private static Optional<Tagged<String>> unsettledMark(Ledger ledger) {
        return ledger.get(MARK)
                .filter(mark ->
                        mark.fence() > ledger.settledFence() && !mark.value().isEmpty());
    }
}
