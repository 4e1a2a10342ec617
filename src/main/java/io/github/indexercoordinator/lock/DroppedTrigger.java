package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/** Records that a pause has dropped a trigger. The record is outstanding until the job's next run or {@code cancel}. */
public final class DroppedTrigger {
    private static final LedgerField<Instant> FIELD = new LedgerField<>(
            "dropped", at -> JsonObject.of("at", at.toEpochMilli()), json -> Instant.ofEpochMilli(json.getLong("at")));

    private DroppedTrigger() {}

    /** When a pause first dropped a trigger since the job's last run started. */
    public static Optional<Instant> outstanding(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).filter(at -> at.toEpochMilli() > settledUntil(ledger));
    }

    /** Records a drop at a time in µs. An outstanding record stays, so a long pause causes one write. */
    static Ledger record(Ledger ledger, long clock) {
        return outstanding(ledger).isPresent() ? ledger : recordAgain(ledger, clock);
    }

    /**
     * Replaces an outstanding record. A new process cannot know whether the store has lost the run that answered that
     * record, and the nodes that remember the run would ignore it.
     */
    static Ledger recordAgain(Ledger ledger, long clock) {
        long at = Math.max(clock / 1000, settledUntil(ledger) + 1);
        return ledger.withNewest(FIELD, clock, Instant.ofEpochMilli(at));
    }

    /** The time up to which a run or a {@code cancel} has answered what was due, in milliseconds since 1970. */
    static long settledUntil(Ledger ledger) {
        return Math.max(
                RunStats.of(ledger).startedAt(), Cancellation.lastTime(ledger).toEpochMilli());
    }
}
