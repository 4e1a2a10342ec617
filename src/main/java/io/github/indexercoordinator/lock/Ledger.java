package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.LedgerField.Stored;
import io.github.indexercoordinator.lock.LedgerField.Tagged;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A job's stored state: its last run, whether another run is pending, and its pause. Every lock store has a copy, and
 * so does every node. Immutable.
 *
 * <p>Each part has a fencing token or a number that only grows. Two copies are therefore {@linkplain #merge merged} by
 * taking the newer value of each part, in any order and any number of times.
 *
 * <p>Each trigger <em>wants</em> a run with a minimum fencing token, and is <em>settled</em> once it needs no further
 * run. A run is pending while {@code wantedFence} is larger than {@code settledFence}. A run that is interrupted or
 * dies with its node stays pending, so it is repeated without any further write.
 *
 * @param last the run with the largest fencing token
 * @param wantedFence the lowest fencing token that a completed run must have to settle all triggers
 * @param settledFence the fencing token up to which triggers no longer need a run. Their run has succeeded, failed or
 *     timed out, or it was cancelled, revoked or given up.
 * @param nextTrigger the queued trigger or, if none is queued, that of the last job run
 * @param triggerIds for the {@linkplain TriggerRequest#key key} of each recent trigger id, the fencing token that it
 *     wants
 * @param fields the value of each {@link LedgerField}, by name
 */
public record Ledger(
        LastRun last,
        long wantedFence,
        long settledFence,
        Request nextTrigger,
        Pause pause,
        Map<String, Long> triggerIds,
        Map<String, Stored> fields) {
    /** The ledger of a job that has never run. */
    public static final Ledger NONE = new Ledger(LastRun.NONE, 0, 0, Request.NONE, Pause.NONE, Map.of(), Map.of());

    public Ledger {
        triggerIds = Map.copyOf(triggerIds);
        fields = Map.copyOf(fields);
    }

    /**
     * Describes a trigger in events and in {@code status}.
     *
     * @param triggerId empty if it has none
     * @param source its sender; empty if unknown
     * @param atMillis since 1970, by a store's clock; 0 if unknown
     * @param by the user who sent it; empty if unknown
     */
    public record Request(String triggerId, String source, long atMillis, String by) {
        static final Request NONE = new Request("", "", 0);

        public Request(String triggerId, String source, long atMillis) {
            this(triggerId, source, atMillis, "");
        }

        Request withoutId() {
            return new Request("", source, atMillis, by);
        }
    }

    /** Whether a trigger waits for a run to complete. That run may be in progress. */
    public boolean hasPendingRun() {
        return wantedFence > settledFence;
    }

    /**
     * Whether a trigger waits for a run that has not started. An exec or socket lock may have started since the
     * trigger, but does not count as its run.
     */
    public boolean hasQueuedTrigger() {
        return hasPendingRun() && (wantedFence > fence() || last.info().kind() != RunKind.JOB);
    }

    /**
     * When the pending run began to wait: the time of its trigger or the end of the previous run, whichever is later.
     */
    public Optional<Instant> waitingSince() {
        return hasPendingRun() && nextTrigger.atMillis() > 0
                ? Optional.of(Instant.ofEpochMilli(
                        Math.max(nextTrigger.atMillis(), RunStats.of(this).endedAtMillis())))
                : Optional.empty();
    }

    /** The lowest fencing token of a run that serves the trigger with this id; empty if the id is unknown. */
    public Optional<Long> wantOf(String triggerId) {
        return Optional.ofNullable(triggerIds.get(TriggerRequest.key(triggerId)));
    }

    /** The lowest fencing token of a run that serves every trigger, including the {@link DeferredTriggers}. */
    public long fenceForAllTriggers() {
        return DeferredTriggers.in(this).wants().values().stream().reduce(wantedFence, Math::max);
    }

    /** A ledger of which only the last fencing token is known. */
    public static Ledger ofFence(long fence) {
        return new Ledger(new LastRun(fence, "", 0, RunInfo.NONE), 0, 0, Request.NONE, Pause.NONE, Map.of(), Map.of());
    }

    /** The largest fencing token that has been issued. */
    public long fence() {
        return last.fence();
    }

    /** The newest value of a field, whichever run it describes. */
    public <T> Optional<Tagged<T>> get(LedgerField<T> field) {
        return Optional.ofNullable(fields.get(field.name())).flatMap(field::decode);
    }

    /** The value of a field, if it describes the run with this fencing token. */
    public <T> Optional<T> get(LedgerField<T> field, long fence) {
        return get(field).filter(tagged -> tagged.fence() == fence).map(Tagged::value);
    }

    /** Sets a field for the run with this fencing token, unless it already describes a later run. Idempotent. */
    public <T> Ledger with(LedgerField<T> field, long fence, T value) {

        Map<String, Stored> changed = new HashMap<>(fields);
        changed.merge(field.name(), field.encode(fence, value, fields.get(field.name())), Stored::merge);
        return new Ledger(last, wantedFence, settledFence, nextTrigger, pause, triggerIds, changed);
    }

    /** Sets a field that belongs to no run. The newest write wins. */
    public <T> Ledger withNewest(LedgerField<T> field, long clockMicros, T value) {
        Stored current = fields.get(field.name());
        return with(field, current == null ? clockMicros : Math.max(clockMicros, current.fence() + 1), value);
    }

    /**
     * Combines two copies. Their order matters only for details that are tied: if both have the same
     * {@code wantedFence}, for example, this copy's {@code nextTrigger} is kept.
     */
    public Ledger merge(Ledger other) {
        if (equals(other)) {
            return this;
        }
        Map<String, Stored> newestFields = new HashMap<>(fields);
        other.fields.forEach((name, stored) -> newestFields.merge(name, stored, Stored::merge));
        Map<String, Long> allIds = new HashMap<>(triggerIds);
        other.triggerIds.forEach((id, want) -> allIds.merge(
                id, want, (own, same) -> own.equals(same) ? own : DeferredTriggers.mergeWants(id, this, other)));
        return new Ledger(
                last.merge(other.last),
                Math.max(wantedFence, other.wantedFence),
                Math.max(settledFence, other.settledFence),
                wantedFence >= other.wantedFence ? nextTrigger : other.nextTrigger,
                pause.merge(other.pause),
                TriggerIds.newest(allIds, newestFields),
                newestFields);
    }

    /** Whether this stored copy lacks a run, a result, a trigger, a pause or a field that {@code known} has. */
    public boolean isBehind(Ledger known) {
        if (known.fence() == 0
                && known.wantedFence == 0
                && known.pause.number() == 0
                && DroppedTrigger.outstanding(known).isEmpty()
                && WaitingCalls.outstanding(known).isEmpty()) {
            // The job has never been run, triggered or paused, so no state is worth restoring. An operator may also
            // have deleted the ledger on purpose.
            return false;
        }
        return fence() < known.fence()
                || (fence() == known.fence()
                        && last.info().endedAtMillis() == 0
                        && known.last.info().endedAtMillis() > 0)
                || wantedFence < known.wantedFence
                || settledFence < known.settledFence
                || pause.number() < known.pause.number()
                || known.fields.entrySet().stream()
                        .anyMatch(field -> field.getValue().supersedes(fields.get(field.getKey())));
    }

    /**
     * Combines this stored copy with a ledger that the caller has read earlier, in case the store has lost data since.
     * A run or {@code exec} that started after the loss has no record of earlier results, so an earlier failure counts
     * until a newer result replaces it.
     */
    public Ledger supplementedBy(Ledger known) {
        boolean lostFailures = hasLostFailuresOf(known);
        if (!lostFailures && !isBehind(known)) {
            return this;
        }
        Ledger both = merge(fence() > known.fence() ? RunStats.archiveLastRun(known) : known);
        if (!lostFailures) {
            return both;
        }
        LastRun run = both.last;
        LastRun failing = new LastRun(
                run.fence(), run.ownerToken(), run.tries(), run.info().after(known.last.info()));
        return new Ledger(
                failing,
                both.wantedFence,
                both.settledFence,
                both.nextTrigger,
                both.pause,
                both.triggerIds,
                both.fields);
    }

    private boolean hasLostFailuresOf(Ledger known) {
        RunInfo run = last.info();
        boolean failedItself =
                run.failures().times() > 0 && run.failures().runId().equals(last.id());
        // A store that has lost the abandonment has no withdrawal either.
        boolean neverStarted =
                run.neverStarted() && known.last.info().failures().runId().equals(last.id());
        boolean withdrawn = neverStarted || AbandonedRun.isWithdrawn(this, known.fence());
        if (failedItself
                || withdrawn
                || !run.failures().precede(known.last.info().failures())) {
            return false;
        }
        long knownEnd = Math.max(RunStats.of(known).endedAtMillis(), known.endOfArchivedRun());
        boolean succeeded = run.countsAsResult() && run.outcome().succeeded();
        return !succeeded && RunStats.of(this).completedAtMillis() <= knownEnd;
    }

    private long endOfArchivedRun() {
        return RunStats.stored(this).map(RunStats::endedAtMillis).orElse(0L);
    }

    Ledger withTriggerIds(Map<String, Long> changed) {
        return new Ledger(last, wantedFence, settledFence, nextTrigger, pause, changed, fields);
    }

    /** Settles all triggers up to this fencing token without a completed run. */
    Ledger cancelledUpTo(long fence) {
        return new Ledger(
                last,
                Math.max(wantedFence, fence),
                Math.max(settledFence, fence),
                nextTrigger,
                pause,
                triggerIds,
                fields);
    }

    /** Records that a trigger wants a completed run with at least this fencing token. */
    Ledger requested(long fence, Request by) {
        return fence > wantedFence ? new Ledger(last, fence, settledFence, by, pause, triggerIds, fields) : this;
    }

    /**
     * Records the start of a job run. Its trigger is also kept in {@code nextTrigger}, because an exec or the
     * retraction of an {@link UnconfirmedGrant} may replace {@code last}.
     */
    Ledger started(LastRun run) {
        long wanted = Math.max(wantedFence, run.fence());
        return new Ledger(
                run,
                wanted,
                settledFence,
                run.info().request(),
                pause,
                triggerIds,
                RunStats.archiveLastRun(this).fields);
    }

    /** Records the start of an {@code exec} or socket lock, which serves no trigger. */
    Ledger execStarted(LastRun run) {
        return new Ledger(
                run, wantedFence, settledFence, nextTrigger, pause, triggerIds, RunStats.archiveLastRun(this).fields);
    }

    /**
     * Records the end of a run.
     *
     * @param completed whether it settles the triggers up to its fencing token
     */
    public Ledger ended(LastRun run, boolean completed) {
        long done = completed ? Math.max(settledFence, run.fence()) : settledFence;
        return TrackedRun.ended(
                new Ledger(last.merge(run), wantedFence, done, nextTrigger, pause, triggerIds, fields), run);
    }

    /** Gives up the last run, so that it is not repeated. */
    Ledger givenUp(long atMillis) {
        return new Ledger(
                last.givenUp(atMillis),
                wantedFence,
                Math.max(settledFence, fence()),
                nextTrigger,
                pause,
                triggerIds,
                fields);
    }

    /**
     * Records that an operator has revoked the lock. The holder will find a larger fencing token than its own. A
     * revoked job run is settled. An exec or socket lock serves no trigger, so the triggers that waited for it stay
     * pending.
     */
    Ledger revoked(String by, long atMillis) {
        LastRun gone = last.revoked(by, atMillis);
        long done = last.info().kind() == RunKind.JOB ? Math.max(settledFence, gone.fence()) : settledFence;
        return new Ledger(gone, wantedFence, done, nextTrigger, pause, triggerIds, fields);
    }

    /** Replaces the pause. */
    public Ledger paused(Pause changed) {
        return new Ledger(last, wantedFence, settledFence, nextTrigger, changed, triggerIds, fields);
    }
}
