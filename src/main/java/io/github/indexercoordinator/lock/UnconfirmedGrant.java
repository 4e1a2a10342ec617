package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.time.Timers;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A <em>grant</em>, which is the write that takes the locks and records a run, that was sent to a store but has not led
 * to a run. A store may have applied it and published {@code lock-won} although the reply was lost, or may still do so.
 * If the run does not start, every store that was sent the grant must receive a <em>retraction</em>, the write that
 * undoes it. Used from the job's context.
 */
final class UnconfirmedGrant {
    private final LockTerms lockTerms;
    private final LastRun run;
    private final LastRun preceding;
    private final Timers timers;
    /** For each store that still needs the retraction, the ledger text that the grant's write expects. */
    private final Map<LockStore, String> pending = new LinkedHashMap<>();

    private boolean retracting;

    UnconfirmedGrant(LockTerms lockTerms, LastRun run, LastRun preceding, Timers timers) {
        this.lockTerms = lockTerms;
        this.run = run;
        this.preceding = preceding;
        this.timers = timers;
    }

    void sentTo(LockStore store, Write write) {
        pending.put(store, write.expectedLedger());
    }

    /**
     * Whether the {@code lock-won} event of this grant also describes the given run. A store publishes only one such
     * event per token.
     */
    boolean describes(LastRun other) {
        return !retracting
                && run.fence() == other.fence()
                && run.info().triggerId().equals(other.info().triggerId());
    }

    /**
     * Creates the write that frees the locks and publishes the run's end. If the grant's write could still be applied,
     * the retraction changes the ledger so that the store refuses that write. If other writes have changed the ledger
     * since, its last run is kept, because that run may now hold the lock.
     *
     * @param clock the store's clock, in microseconds since 1970
     */
    Write retraction(LockStore store, Copy copy, Ledger ledger, long clock) {
        retracting = true;
        boolean affected = copy.text().equals(pending.get(store))
                || ledger.last().ownerToken().equals(run.ownerToken());
        Ledger next = affected ? withRetractedRun(ledger, clock) : ledger;
        Optional<LockEvent> event =
                store.publishesEvents() ? Optional.of(lockTerms.events().neverStarted(run)) : Optional.empty();
        return Write.release(lockTerms.names(), copy, next, run.ownerToken(), event);
    }

    /**
     * Records the retracted run. Like the grant, it replaces the ledger's last run. If that was a deployment or an
     * {@code exec --slot}, its failure is recorded first.
     */
    private Ledger withRetractedRun(Ledger ledger, long clock) {
        boolean replacesDeployment = run.info().kind() == RunKind.DEPLOYMENT && ledger.fence() < run.fence();
        Ledger archived = replacesDeployment ? Deployment.archiveLast(ledger) : ledger;
        if (ledger.fence() < run.fence()) {
            archived = SlotRun.abandonUnfinished(archived, clock / 1000)
                    .map(RunStats::archiveLastRun)
                    .orElse(archived);
        }
        return AtMostOnce.withdraw(archived, run.ownerToken()).ended(run.retracted(preceding, clock / 1000), false);
    }

    /** Keeps sending the retraction to the stores that have not applied it, once per heartbeat. */
    void retractExceptIn(Set<LockStore> done) {
        pending.keySet().stream().filter(store -> !done.contains(store)).forEach(this::retractLater);
    }

    private void retractLater(LockStore store) {
        timers.after(
                lockTerms.heartbeat(),
                () -> store.read(lockTerms.names())
                        .compose(view -> store.write(lateRetraction(store, view)))
                        .onComplete(written -> {
                            if (written.failed() || !written.result().applied()) {
                                retractLater(store);
                            }
                        }));
    }

    private Write lateRetraction(LockStore store, View view) {
        Copy copy = Copy.of(view.ledgerText());
        return retraction(store, copy, copy.ledger(), view.clockMicros());
    }
}
