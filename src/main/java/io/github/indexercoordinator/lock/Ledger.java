package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LedgerField.Stored;
import io.github.indexercoordinator.lock.LedgerField.Tagged;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What is remembered of one indexer: in every lock store, and in every node's memory. Each part only ever grows, so two copies are
 * {@linkplain #join joined} by taking the larger of each, in any order and as often as one likes. A run is owed while {@code wanted}
 * is larger than {@code settled}; nobody has to write down that a run was interrupted or has died with its node. Immutable.
 *
 * @param last the run with the largest fence ever given
 * @param wanted a completed run with this fence or a larger one is owed
 * @param settled the largest fence of a completed run: one that succeeded, failed or timed out
 * @param next the trigger that raised {@code wanted} last; for people
 * @param ids for each of the last trigger ids, by its {@linkplain TriggerRequest#key key}, the fence that was wanted for it
 * @param fields the values of each {@link LedgerField}, by name
 */
public record Ledger(
        LastRun last,
        long wanted,
        long settled,
        Request next,
        Pause pause,
        Map<String, Long> ids,
        Map<String, Stored> fields) {
    /** Nothing is remembered. */
    public static final Ledger NONE = new Ledger(LastRun.NONE, 0, 0, Request.NONE, Pause.NONE, Map.of(), Map.of());

    public Ledger {
        ids = Map.copyOf(ids);
        fields = Map.copyOf(fields);
    }

    /**
     * A trigger, as people are shown it.
     *
     * @param trigger its id; empty: none
     * @param source who asked; empty: unknown
     * @param at milliseconds since 1970, by a store's clock; 0: unknown
     */
    public record Request(String trigger, String source, long at) {
        static final Request NONE = new Request("", "", 0);
    }

    /** Whether somebody waits for a completed run. */
    public boolean owed() {
        return wanted > settled;
    }

    /** Whether a trigger waits for a run that has not started. An exec or socket lock may have come in between. */
    public boolean queued() {
        return owed() && (wanted > fence() || last.info().kind() != RunKind.JOB);
    }

    /** Since when the pending run has waited for anything other than the job's previous run. */
    public Optional<Instant> waitingSince() {
        return owed() && next.at() > 0
                ? Optional.of(Instant.ofEpochMilli(
                        Math.max(next.at(), RunStats.of(this).endedAt())))
                : Optional.empty();
    }

    /** The largest fence ever given. */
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
        String json = field.encoder().apply(value).encode();
        Stored current = fields.get(field.name());
        long revision = 0;
        if (current != null && current.fence() == fence) {
            revision = current.json().equals(json) ? current.revision() : current.revision() + 1;
        }
        Map<String, Stored> changed = new HashMap<>(fields);
        changed.merge(field.name(), new Stored(fence, revision, json), Stored::join);
        return new Ledger(last, wanted, settled, next, pause, ids, changed);
    }

    /** Sets a field that belongs to no run, at a time in µs. The newest write wins. */
    public <T> Ledger withNewest(LedgerField<T> field, long clock, T value) {
        Stored current = fields.get(field.name());
        return with(field, current == null ? clock : Math.max(clock, current.fence() + 1), value);
    }

    /** Both copies' knowledge. */
    public Ledger join(Ledger other) {
        if (equals(other)) {
            return this;
        }
        Map<String, Stored> newestFields = new HashMap<>(fields);
        other.fields.forEach((name, stored) -> newestFields.merge(name, stored, Stored::join));
        Map<String, Long> allIds = new HashMap<>(ids);
        other.ids.forEach((id, want) -> allIds.merge(id, want, Math::max));
        return new Ledger(
                last.join(other.last),
                Math.max(wanted, other.wanted),
                Math.max(settled, other.settled),
                wanted >= other.wanted ? next : other.next,
                pause.join(other.pause),
                TriggerIds.newest(allIds, newestFields),
                newestFields);
    }

    /** Whether this stored copy has lost a run, a result, a pause or a field that the other ledger knows. */
    public boolean isBehind(Ledger known) {
        if (known.fence() == 0
                && known.wanted == 0
                && known.pause.number() == 0
                && DroppedTrigger.outstanding(known).isEmpty()
                && WaitingCalls.outstanding(known).isEmpty()) {
            return false; // Without a run or a pause, an operator may have deleted the ledger on purpose.
        }
        return fence() < known.fence()
                || (fence() == known.fence()
                        && last.info().endedAt() == 0
                        && known.last.info().endedAt() > 0)
                || wanted < known.wanted
                || settled < known.settled
                || pause.number() < known.pause.number()
                || known.fields.entrySet().stream()
                        .anyMatch(field -> field.getValue().supersedes(fields.get(field.getKey())));
    }

    /**
     * This stored copy together with what a reader has seen earlier. A run or {@code exec} that started after a data
     * loss does not know the results before it, so an earlier failure counts until a newer result replaces it.
     */
    public Ledger completedBy(Ledger known) {
        boolean lostFailures = hasLostFailuresOf(known);
        if (!lostFailures && !isBehind(known)) {
            return this;
        }
        Ledger both = join(fence() > known.fence() ? RunStats.archiveLastRun(known) : known);
        if (!lostFailures) {
            return both;
        }
        LastRun run = both.last;
        LastRun failing =
                new LastRun(run.fence(), run.token(), run.tries(), run.info().after(known.last.info()));
        return new Ledger(failing, both.wanted, both.settled, both.next, both.pause, both.ids, both.fields);
    }

    private boolean hasLostFailuresOf(Ledger known) {
        RunInfo run = last.info();
        boolean failedItself =
                run.failures().times() > 0 && run.failures().runId().equals(last.id());
        if (failedItself || !run.failures().precede(known.last.info().failures())) {
            return false;
        }
        long knownEnd = Math.max(RunStats.of(known).endedAt(), known.endOfArchivedRun());
        boolean succeeded = run.countsAsResult() && run.outcome().equals(RunOutcome.SUCCEEDED.label());
        return !succeeded && RunStats.of(this).completedAt() <= knownEnd;
    }

    private long endOfArchivedRun() {
        return RunStats.stored(this).map(RunStats::endedAt).orElse(0L);
    }

    Ledger withIds(Map<String, Long> changed) {
        return new Ledger(last, wanted, settled, next, pause, changed, fields);
    }

    /** Everything up to this fencing token counts as settled, although no run has completed. */
    Ledger cancelledUpTo(long fence) {
        return new Ledger(last, Math.max(wanted, fence), Math.max(settled, fence), next, pause, ids, fields);
    }

    /** A completed run with this fence or a larger one is owed. */
    Ledger wanting(long fence, Request by) {
        return fence > wanted ? new Ledger(last, fence, settled, by, pause, ids, fields) : this;
    }

    /** A run begins. Its trigger is kept in {@code next}, because an exec or a retraction may replace {@code last}. */
    Ledger begun(LastRun run) {
        long owed = Math.max(wanted, run.fence());
        return new Ledger(run, owed, settled, run.info().request(), pause, ids, RunStats.archiveLastRun(this).fields);
    }

    /** A run begins that wants nothing and settles nothing: that of {@code exec}. */
    Ledger held(LastRun run) {
        return new Ledger(run, wanted, settled, next, pause, ids, RunStats.archiveLastRun(this).fields);
    }

    /**
     * A run has ended.
     *
     * @param run it, with its end
     * @param completed whether it settles what was owed up to its fence
     */
    public Ledger ended(LastRun run, boolean completed) {
        long done = completed ? Math.max(settled, run.fence()) : settled;
        return new Ledger(last.join(run), wanted, done, next, pause, ids, fields);
    }

    /** Nobody repeats the last run any more. */
    Ledger givenUp(long at) {
        return new Ledger(last.givenUp(at), wanted, Math.max(settled, fence()), next, pause, ids, fields);
    }

    /**
     * An operator has revoked the lock, and its holder finds a larger fence than its own. That settles a job run. An
     * exec or socket lock answers no trigger, so what waited for it stays pending.
     *
     * @param at milliseconds since 1970
     */
    Ledger revoked(String by, long at) {
        LastRun gone = last.revoked(by, at);
        long done = last.info().kind() == RunKind.JOB ? Math.max(settled, gone.fence()) : settled;
        return new Ledger(gone, wanted, done, next, pause, ids, fields);
    }

    /** The same under another pause. */
    public Ledger paused(Pause changed) {
        return new Ledger(last, wanted, settled, next, changed, ids, fields);
    }
}
