package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The state of one lock and its ledger, combined from all stores that responded. Immutable.
 *
 * @param ledger the stores' ledgers, merged
 * @param clockMicros the latest of their clocks, since 1970
 * @param holders the lock's holder in each store that responded, by store name
 * @param copies each store's own ledger, by store name
 * @param storeErrors the error of each store that did not respond, by store name
 */
public record LockStatus(
        String name,
        Ledger ledger,
        long clockMicros,
        Map<String, Optional<Holder>> holders,
        Map<String, Copy> copies,
        Map<String, String> storeErrors) {

    /** Combines the stores' replies. A ledger whose text is the same as in the earlier status is not parsed again. */
    static LockStatus of(
            String name, Map<String, View> views, Map<String, String> storeErrors, Optional<LockStatus> earlier) {
        long clock = 0;
        Map<String, Optional<Holder>> holders = new LinkedHashMap<>();
        Map<String, Copy> copies = new LinkedHashMap<>();
        for (Map.Entry<String, View> view : views.entrySet()) {
            String text = view.getValue().ledgerText();
            Copy copy = earlier.map(status -> status.copies.get(view.getKey()))
                    .filter(known -> known.text().equals(text))
                    .orElseGet(() -> Copy.of(text));
            Lock lock = view.getValue().locks().get(0);
            copies.put(view.getKey(), copy);
            clock = Math.max(clock, view.getValue().clockMicros());
            holders.put(
                    view.getKey(),
                    lock.owner().isEmpty()
                            ? Optional.empty()
                            : Optional.of(Holder.of(
                                    name,
                                    lock,
                                    view.getKey(),
                                    copy.ledger(),
                                    view.getValue().clockMicros())));
        }
        Ledger ledger = earlier.filter(status -> status.copies.equals(copies))
                .map(LockStatus::ledger)
                .orElseGet(() -> copies.values().stream().map(Copy::ledger).reduce(Ledger.NONE, Ledger::merge));
        return new LockStatus(name, ledger, clock, holders, copies, storeErrors);
    }

    /** The copies of the ledger that cannot be read in full, by store name. */
    public Map<String, LedgerFault> faults() {
        Map<String, LedgerFault> faults = new LinkedHashMap<>();
        copies.forEach((store, copy) -> copy.fault().ifPresent(fault -> faults.put(store, fault)));
        return faults;
    }

    /** This status with one store's copy of the ledger instead of the merged one. */
    public LockStatus seenBy(String store) {
        Ledger own = Optional.ofNullable(copies.get(store)).map(Copy::ledger).orElse(ledger);
        return new LockStatus(name, own, clockMicros, holders, copies, storeErrors);
    }

    /** This status with a ledger that includes more state than the stores returned. */
    public LockStatus withLedger(Ledger known) {
        return new LockStatus(name, known, clockMicros, holders, copies, storeErrors);
    }

    /** Whether at least one store has responded, and no store's own copy of the ledger passes this test. */
    public boolean isMissingInStores(Predicate<Ledger> test) {
        return !copies.isEmpty() && copies.values().stream().map(Copy::ledger).noneMatch(test);
    }

    /** Whether the copy of any store that responded is behind the merged ledger. */
    public boolean hasOutdatedCopy() {
        return copies.values().stream().anyMatch(copy -> copy.ledger().isBehind(ledger));
    }

    /**
     * The lock's holder. A store that missed the end of a run may still show that run, so a run in progress takes
     * precedence.
     */
    public Optional<Holder> holder() {
        LastRun last = ledger.last();
        int rankOfLast = last.info().endedAtMillis() == 0 ? -1 : 1;
        return holders.values().stream()
                .flatMap(Optional::stream)
                .min(Comparator.comparingInt(holder -> holder.ownerToken().equals(last.ownerToken()) ? rankOfLast : 0));
    }

    /** The job's own lock as a decision would see it, without the locks of its groups. */
    LockObservation observation() {
        List<Holder> all = holders.values().stream().flatMap(Optional::stream).toList();
        boolean taken = !all.isEmpty();
        boolean unrecorded = taken && Holder.noneIsRecorded(all, ledger);
        return new LockObservation(
                taken,
                unrecorded,
                /* groupTaken= */ false,
                clockMicros,
                clockMicros,
                /* missingClockMicros= */ 0,
                /* undatedFence= */ 0,
                Duration.ZERO,
                List.copyOf(storeErrors.keySet()),
                LockObservation.Doubt.NONE);
    }

    /** The time until the pause ends; empty if the job is not paused. */
    public Optional<Duration> remainingPause() {
        long left = ledger.pause().untilMicros() - clockMicros;
        return left > 0 ? Optional.of(Duration.ofMillis(left / 1000 + 1)) : Optional.empty();
    }

    /** The trigger that waits for a run which has not started. */
    public Optional<Ledger.Request> queuedTrigger() {
        return ledger.hasQueuedTrigger() ? Optional.of(ledger.nextTrigger()) : Optional.empty();
    }

    /** The operator who revoked the lock; empty unless the revoked lock is still held. */
    public Optional<String> revokedBy() {
        return holder().filter(Holder::revoked)
                .map(held -> ledger.last().info())
                .map(run -> run.outcome().equals(RunOutcome.REVOKED) ? run.detail() : "somebody");
    }

    /** A job's state, as {@code status} shows it. */
    public enum State {
        /** The lock is held by a node's run, an {@code exec} or an external program. */
        RUNNING,
        /** A run is pending: a trigger is queued, a retry is planned, or an interrupted run is about to be repeated. */
        WAITING,
        /** Nothing can start, because the job is paused or its lock was revoked. */
        PAUSED,
        /**
         * No run is in progress or queued, and the job has had a {@linkplain Retry#finalFailures final failure} since
         * its last success. Takes precedence over {@link #WAITING} for a planned retry.
         */
        FAILING,
        IDLE,
        /** No store has responded, or the ledger has a newer format. */
        UNKNOWN;

        /** The name in JSON and in text. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public State state() {
        if (holder().isPresent()) {
            return holder().get().revoked() ? State.PAUSED : State.RUNNING;
        }
        if (holders.isEmpty() || copies.values().stream().anyMatch(Copy::newerFormat)) {
            return State.UNKNOWN;
        }
        if (remainingPause().isPresent()) {
            return State.PAUSED;
        }
        if (ledger.hasPendingRun()) {
            return State.WAITING;
        }
        if (Retry.finalFailures(ledger) > 0) {
            return State.FAILING;
        }
        return Retry.outstanding(ledger).isPresent() ? State.WAITING : State.IDLE;
    }

    /** Whether the trigger with this id needs no further run. False if the ledger does not have the id. */
    public boolean isSettled(String triggerId) {
        return ledger.wantOf(triggerId)
                .filter(want -> want <= ledger.settledFence())
                .isPresent();
    }

    /** Whether the trigger with this id was skipped during another trigger's run, whose outcome is not its own. */
    public boolean wasSkipped(String triggerId) {
        return SkippedIds.contains(ledger, TriggerRequest.key(triggerId));
    }

    /**
     * Whether the trigger with this id was already waiting when the last run started, and no earlier run has served it.
     * The ledger stores the minimum fencing token that each id waits for. An id that was skipped during the last run
     * has exactly that run's token, so a lower token shows that it arrived earlier.
     */
    public boolean waitedForLastRun(String triggerId) {
        Long want = ledger.triggerIds().get(TriggerRequest.key(triggerId));
        return want != null
                && want < ledger.fence()
                && (want > ledger.settledFence() || want > RunStats.lastArchivedFence(ledger));
    }

    /**
     * The operator who cancelled the trigger with this id. Such a trigger counts as {@link #isSettled} without a
     * completed run.
     */
    public Optional<String> cancelledBy(String triggerId) {
        return Optional.ofNullable(ledger.triggerIds().get(TriggerRequest.key(triggerId)))
                .flatMap(want -> Cancellation.by(ledger, want));
    }

    /**
     * The operator who cancelled the job run with this fencing token, or who cancelled its restart after an
     * interruption. Only the latest cancellation is stored, so the result is empty for earlier ones.
     */
    public Optional<String> runCancelledBy(long fence) {
        return Cancellation.by(ledger, fence);
    }

    /** The job's own run that holds the lock: a run by a node, or an {@code exec} of this job alone. */
    public Optional<RunInfo> currentRun() {
        return holder().flatMap(Holder::run).filter(RunInfo::countsAsResult);
    }
}
