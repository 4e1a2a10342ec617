package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LedgerField.Stored;
import io.github.indexercoordinator.lock.LedgerField.Tagged;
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

    static final int MOST_IDS = 50;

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

    /** Both copies' knowledge. */
    public Ledger join(Ledger other) {
        if (equals(other)) {
            return this;
        }
        Map<String, Stored> newestFields = new HashMap<>(fields);
        other.fields.forEach((name, stored) -> newestFields.merge(name, stored, Stored::join));
        return new Ledger(
                last.join(other.last),
                Math.max(wanted, other.wanted),
                Math.max(settled, other.settled),
                wanted >= other.wanted ? next : other.next,
                pause.join(other.pause),
                join(ids, other.ids),
                newestFields);
    }

    private static Map<String, Long> join(Map<String, Long> some, Map<String, Long> more) {
        if (more.isEmpty() || some.equals(more)) {
            return some;
        }
        Map<String, Long> all = new HashMap<>(some);
        more.forEach((id, want) -> all.merge(id, want, Math::max));
        while (all.size() > MOST_IDS) {
            all.remove(all.entrySet().stream()
                    .min(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                    .orElseThrow()
                    .getKey());
        }
        return all;
    }

    /** More trigger ids are known. */
    Ledger knowing(Map<String, Long> more) {
        return new Ledger(last, wanted, settled, next, pause, join(ids, more), fields);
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
     * The last run was taken away by a person, and is owed no more; its holder finds a larger fence than its own.
     *
     * @param at milliseconds since 1970
     */
    Ledger revoked(String by, long at) {
        LastRun gone = last.revoked(by, at);
        return new Ledger(gone, wanted, gone.fence(), next, pause, ids, fields);
    }

    /** The same under another pause. */
    public Ledger paused(Pause changed) {
        return new Ledger(last, wanted, settled, next, changed, ids, fields);
    }
}
