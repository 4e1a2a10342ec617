package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The newest known case in which a run held a lock at the same time as another holder. It is stored in the run's
 * ledger.
 *
 * @param at when the overlap was detected, by a store's clock
 * @param otherNode empty if the other holder was an external program
 * @param otherRunId empty if the other holder was an external program
 */
public record Overlap(Instant at, String node, String runId, String otherNode, String otherRunId) {
    private static final LedgerField<Overlap> FIELD = new LedgerField<>("overlap", Overlap::toJson, Overlap::fromJson);

    /** The times of two runs come from different clocks, so a shorter overlap proves nothing. */
    private static final long TOLERANCE_MS = 5_000;

    public static Optional<Overlap> newest(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value);
    }

    /** Records that another owner has held a lock of this run, at a time in µs. */
    static Ledger record(Ledger ledger, LastRun run, String otherOwner, long clock) {
        Optional<String> otherNode = OwnerToken.node(otherOwner);
        Overlap found = new Overlap(
                Instant.ofEpochMilli(clock / 1000),
                run.info().node(),
                run.id(),
                otherNode.orElse(""),
                otherNode.isPresent() ? OwnerToken.runId(otherOwner) : "");
        boolean known = newest(ledger)
                .filter(old -> old.runIds().equals(found.runIds()))
                .isPresent();
        return known ? ledger : ledger.withNewest(FIELD, clock, found);
    }

    /**
     * Records any overlap between the last runs in the stores' copies. The merged ledger cannot show one, because it
     * keeps only one of those runs.
     *
     * @param owners the current owners of the job's locks
     */
    static Ledger recordAmong(Ledger merged, Collection<Ledger> copies, List<String> owners, long clock) {
        Ledger result = merged;
        for (Ledger earlier : copies) {
            for (Ledger later : copies) {
                // If the later ledger has the earlier run's result, the two runs were consecutive, whatever their
                // recorded times say.
                boolean unrelated = earlier.fence() != later.fence()
                        && RunStats.endingWith(later, earlier.fence()).isEmpty();
                if (unrelated && hasRun(later.last(), owners)) {
                    result = recordIfCompletedDuring(result, earlier.last(), later.last(), clock);
                }
            }
        }
        return result;
    }

    /**
     * Whether a recorded run really started. Version 0.3 can leave a lost race in a ledger, as a run that has neither
     * an end nor a lock.
     */
    static boolean hasRun(LastRun run, List<String> owners) {
        return run.info().endedAtMillis() > 0 || owners.contains(run.ownerToken());
    }

    /** Records an overlap if {@code run} completed more than {@link #TOLERANCE_MS} after {@code later} had started. */
    static Ledger recordIfCompletedDuring(Ledger ledger, LastRun run, LastRun later, long clock) {
        return isCompleted(run.info())
                ? recordIfStartedDuring(ledger, run, run.info().endedAtMillis(), later, clock)
                : ledger;
    }

    /**
     * Records an overlap if {@code later} started after {@code run}, and both were alive for more than
     * {@link #TOLERANCE_MS}.
     *
     * @param aliveUntilMs the time until which {@code run} was alive
     */
    static Ledger recordIfStartedDuring(Ledger ledger, LastRun run, long aliveUntilMs, LastRun later, long clock) {
        RunInfo second = later.info();
        // A revocation or an undone grant has a new fencing token, but keeps the details of the run before it.
        boolean isLater = second.startedAtMillis() > run.info().startedAtMillis() && !second.neverStarted();
        long end = second.endedAtMillis() == 0 ? aliveUntilMs : Math.min(aliveUntilMs, second.endedAtMillis());
        return isLater && !later.ownerToken().isEmpty() && end - second.startedAtMillis() > TOLERANCE_MS
                ? record(ledger, run, later.ownerToken(), clock)
                : ledger;
    }

    /**
     * Whether the run's end time is reliable. The end of a run that was cut short may be recorded long after its
     * processes have exited.
     */
    private static boolean isCompleted(RunInfo run) {
        return run.countsAsResult() && run.outcome().completed();
    }

    private Set<String> runIds() {
        return new TreeSet<>(Stream.of(runId, otherRunId).toList());
    }

    private JsonObject toJson() {
        return JsonObject.of(
                "at", at.toEpochMilli(), "node", node, "run", runId, "otherNode", otherNode, "otherRun", otherRunId);
    }

    private static Overlap fromJson(JsonObject json) {
        return new Overlap(
                Instant.ofEpochMilli(json.getLong("at")),
                json.getString("node", ""),
                json.getString("run", ""),
                json.getString("otherNode", ""),
                json.getString("otherRun", ""));
    }
}
