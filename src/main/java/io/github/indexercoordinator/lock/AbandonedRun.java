package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The job's newest run that was interrupted and not repeated, because it had {@code onInterrupt: fail} or was an
 * {@code exec --slot}. The record outlasts later runs, because they do not complete its work.
 *
 * @param at when the run was abandoned
 * @param startedAtMillis when the run started, since 1970
 * @param nextWasQueued whether the following run had already been requested when this one was abandoned
 * @param byExec whether the run was an {@code exec --slot}
 * @param unknown whether the run may have completed after all, with its result in a lock store that was unreachable
 */
public record AbandonedRun(
        String node,
        String runId,
        Instant at,
        long startedAtMillis,
        boolean nextWasQueued,
        boolean byExec,
        boolean unknown) {
    /** The stored record, which is empty if the run turned out to have completed. */
    private static final LedgerField<Optional<AbandonedRun>> FIELD = new LedgerField<>(
            "abandoned",
            run -> run.map(AbandonedRun::toJson).orElseGet(JsonObject::new),
            json -> json.isEmpty() ? Optional.empty() : Optional.of(fromJson(json)));

    /** The job's newest abandoned run, however old it is. */
    public static Optional<AbandonedRun> newest(Ledger ledger) {
        return recorded(ledger).filter(run -> !run.hasResultIn(ledger));
    }

    private boolean hasResultIn(Ledger ledger) {
        LastRun last = ledger.last();
        return TrackedRun.isClosed(ledger, runId)
                || (last.id().equals(runId) && last.info().outcome().completed());
    }

    private static Optional<AbandonedRun> recorded(Ledger ledger) {
        Optional<AbandonedRun> stored = ledger.get(FIELD).flatMap(LedgerField.Tagged::value);
        RunInfo.Failures failure = ledger.last().info().failures();
        if (!AtMostOnce.lastFailureWasAbandoned(ledger)
                || stored.filter(run -> run.runId.equals(failure.runId())).isPresent()) {
            return stored;
        }
        // Earlier releases record only the failure.
        return Optional.of(new AbandonedRun(
                failure.node(),
                failure.runId(),
                Instant.ofEpochMilli(failure.sinceMillis()),
                0,
                /* nextWasQueued= */ false,
                /* byExec= */ false,
                /* unknown= */ false));
    }

    /**
     * Whether the interruption still needs attention, because no later run has resolved it. A run that was already
     * queued does not resolve it, because that run was requested before the interruption was known.
     */
    public boolean isOpenIn(Ledger ledger) {
        return AtMostOnce.lastFailureWasAbandoned(ledger)
                || (nextWasQueued && startBeforeLast(ledger) <= startedAtMillis);
    }

    /**
     * Records that a run was abandoned at this time, in milliseconds since 1970. Does nothing if an operator has
     * revoked the run.
     */
    static Ledger record(Ledger ledger, LastRun run, long at) {
        if (ledger.settledFence() > run.fence()) {
            return ledger;
        }
        // This is called again if a release is retried after a write conflict. Keep the time of the first call.
        Optional<AbandonedRun> recorded = of(ledger, run.fence());
        AbandonedRun abandoned = new AbandonedRun(
                run.info().node(),
                run.id(),
                recorded.map(AbandonedRun::at).orElse(Instant.ofEpochMilli(at)),
                run.info().startedAtMillis(),
                ledger.wantedFence() > run.fence(),
                SlotRun.is(ledger, run.fence()),
                /* unknown= */ false);
        return ledger.with(FIELD, run.fence(), Optional.of(abandoned));
    }

    private static long startBeforeLast(Ledger ledger) {
        return RunStats.stored(ledger).map(RunStats::startedAtMillis).orElse(0L);
    }

    /** Whether the run with this fencing token or a later one has been recorded. */
    static boolean covers(Ledger ledger, long fence) {
        return ledger.get(FIELD).filter(run -> run.fence() >= fence).isPresent();
    }

    /** Whether the run with this fencing token is recorded with an unknown result. */
    public static boolean isUnknown(Ledger ledger, long fence) {
        return of(ledger, fence).filter(AbandonedRun::unknown).isPresent();
    }

    static Ledger withUnknown(Ledger ledger, long fence, boolean unknown) {
        return of(ledger, fence)
                .filter(run -> run.unknown != unknown)
                .map(run -> new AbandonedRun(
                        run.node, run.runId, run.at, run.startedAtMillis, run.nextWasQueued, run.byExec, unknown))
                .map(run -> ledger.with(FIELD, fence, Optional.of(run)))
                .orElse(ledger);
    }

    static Optional<AbandonedRun> of(Ledger ledger, long fence) {
        return ledger.get(FIELD, fence).flatMap(value -> value);
    }

    private static long recordedFence(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::fence).orElse(0L);
    }

    /**
     * Withdraws the record if any store has the run's result. Each store's copy is checked too, because the merged
     * ledger keeps only the newest run and may have dropped that result.
     */
    static Ledger withdrawIfCompleted(Ledger merged, List<Ledger> copies) {
        long fence = recordedFence(merged);
        return of(merged, fence)
                .filter(run -> run.hasResultIn(merged) || copies.stream().anyMatch(run::hasResultIn))
                .map(run -> withdraw(merged, fence))
                .orElse(merged);
    }

    /**
     * Confirms that a run with an unknown result was interrupted, unless the run still holds a lock.
     *
     * @param ledger must be merged from all stores
     * @param alive the ids of the runs that hold a lock
     */
    static Ledger confirm(Ledger ledger, Set<String> alive) {
        long fence = recordedFence(ledger);
        return of(ledger, fence)
                .filter(run -> !alive.contains(run.runId))
                .map(run -> withUnknown(ledger, fence, /* unknown= */ false))
                .orElse(ledger);
    }

    /** Removes the record of a run that completed, but could not store its result before its lock expired. */
    public static Ledger withdraw(Ledger ledger, long fence) {
        return ledger.get(FIELD, fence).isPresent() ? ledger.with(FIELD, fence, Optional.empty()) : ledger;
    }

    /** Whether the run with this fencing token was recorded, and then {@linkplain #withdraw withdrawn}. */
    static boolean isWithdrawn(Ledger ledger, long fence) {
        return ledger.get(FIELD, fence).filter(Optional::isEmpty).isPresent();
    }

    private JsonObject toJson() {
        return JsonObject.of(
                        "node",
                        node,
                        "run",
                        runId,
                        "at",
                        at.toEpochMilli(),
                        "startedAt",
                        startedAtMillis,
                        "queued",
                        nextWasQueued)
                .put("exec", byExec)
                .mergeIn(unknown ? JsonObject.of("unknown", true) : JsonObject.of());
    }

    private static AbandonedRun fromJson(JsonObject json) {
        return new AbandonedRun(
                json.getString("node", ""),
                json.getString("run", ""),
                Instant.ofEpochMilli(json.getLong("at")),
                json.getLong("startedAt"),
                json.getBoolean("queued"),
                json.getBoolean("exec", false),
                json.getBoolean("unknown", false));
    }
}
