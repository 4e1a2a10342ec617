package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunOutcome;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * Marks a run of {@code exec --slot} in the ledger. No node can restart its command, so an interrupted run is reported
 * as an {@link AbandonedRun}. Like any {@code exec}, the run serves no trigger: queued triggers and retries stay
 * pending.
 */
public final class SlotRun {
    /** Holds the user of the {@link SlotCall}. */
    static final LedgerField<String> MARK =
            new LedgerField<>("slotRun", user -> JsonObject.of("user", user), json -> json.getString("user", ""));

    private SlotRun() {}

    /** Whether the run with this fencing token is the job's newest {@code exec --slot}. */
    public static boolean is(Ledger ledger, long fence) {
        return ledger.get(MARK, fence).isPresent();
    }

    /** Marks the ledger's last run, which has just been granted. */
    static Ledger mark(Ledger granted, String user) {
        return granted.with(MARK, granted.fence(), user);
    }

    /** The fencing token of the job's newest {@code exec --slot}; 0 if there was none. */
    static long newestFence(Ledger ledger) {
        return ledger.get(MARK).map(LedgerField.Tagged::fence).orElse(0L);
    }

    /**
     * Copies the mark of a completed last run, without the run itself. Stores that have lost that run then show that it
     * took place.
     */
    static Ledger copyMark(Ledger known, Ledger to) {
        return user(known)
                .filter(marked -> known.last().info().outcome().completed())
                .map(user -> to.with(MARK, known.fence(), user))
                .orElse(to);
    }

    /**
     * The fencing token of a lost run of which only the {@linkplain #copyMark mark} has been restored; 0 if there is
     * none.
     */
    static long lostRunFence(Ledger ledger) {
        long newest = newestFence(ledger);
        return newest > ledger.fence() ? newest : 0;
    }

    /** The socket user who started the last run, if it is marked. */
    static Optional<String> user(Ledger ledger) {
        return ledger.get(MARK, ledger.fence());
    }

    /** Records the end of a grant whose command never started, even if another node has abandoned it meanwhile. */
    public static Ledger withdraw(Ledger ledger, LastRun neverStarted) {
        return AbandonedRun.withdraw(ledger, neverStarted.fence()).ended(neverStarted, /* completed= */ false);
    }

    /** Records an interrupted run as a failure, unless an operator has revoked it or a later run has replaced it. */
    public static Ledger abandon(Ledger ledger, LastRun ended, long atMillis) {
        if (ledger.fence() > ended.fence()) {
            return ledger;
        }
        RunInfo info = ended.info().abandoned(RunError.ABANDONED_SLOT, atMillis, ended.id());
        LastRun failed = new LastRun(ended.fence(), ended.ownerToken(), ended.tries(), info);
        return AbandonedRun.record(ledger, failed, atMillis).ended(failed, /* completed= */ false);
    }

    /**
     * Abandons a marked run whose lock has expired. Returns empty if there is no such run.
     *
     * @param token the caller's owner token. A run with this token has not started yet, and is not abandoned.
     */
    static Optional<Ledger> abandonExpired(Ledger ledger, LockObservation locks, String token) {
        return locks.heldByLastRun() || ledger.last().ownerToken().equals(token)
                ? Optional.empty()
                : abandonUnfinished(ledger, locks.clockMicros() / 1000);
    }

    /**
     * Abandons the last run if it is marked and has not ended. The caller must have seen the lock free.
     *
     * @param now in milliseconds since 1970
     */
    static Optional<Ledger> abandonUnfinished(Ledger ledger, long now) {
        LastRun last = ledger.last();
        if (!is(ledger, last.fence()) || last.info().endedAtMillis() > 0) {
            return Optional.empty();
        }
        // The run may have completed during a store outage. Record the earliest possible end time, so that the run's
        // own release wins the merge if it arrives later.
        LastRun ended = last.execEnded(RunOutcome.INTERRUPTED, last.info().startedAtMillis());
        return Optional.of(abandon(ledger, ended, now));
    }
}
