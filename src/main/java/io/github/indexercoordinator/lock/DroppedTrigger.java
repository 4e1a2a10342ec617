package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Records that a pause has dropped a trigger. The record is outstanding until the job's next run or {@code cancel}. */
public final class DroppedTrigger {
    private static final LedgerField<Instant> FIELD = new LedgerField<>(
            "dropped", at -> JsonObject.of("at", at.toEpochMilli()), json -> Instant.ofEpochMilli(json.getLong("at")));

    private DroppedTrigger() {}

    /** When a pause first dropped a trigger since the start of the job's last run and the last {@code cancel}. */
    public static Optional<Instant> outstanding(Ledger ledger) {
        // The field's value is the time of the first drop, and its fence is the time of the newest drop, in µs.
        return ledger.get(FIELD).stream()
                .flatMap(drops -> Stream.of(drops.value(), Instant.ofEpochMilli(drops.fence() / 1000)))
                .filter(at -> at.isAfter(settledUntil(ledger)))
                .findFirst();
    }

    /**
     * Records a drop at a time in µs, even if an earlier drop looks outstanding. The store may have lost a run that
     * followed the earlier drop, and the nodes that know of that run would ignore the earlier drop.
     */
    static Ledger record(Ledger ledger, long clock) {
        long at = Math.max(clock / 1000, settledUntil(ledger).toEpochMilli() + 1);
        return ledger.withNewest(FIELD, at * 1000, outstanding(ledger).orElse(Instant.ofEpochMilli(at)));
    }

    /**
     * The start of the last run or the last {@code cancel}, whichever is later. Nothing that was due until then is
     * still expected.
     */
    static Instant settledUntil(Ledger ledger) {
        Instant lastStart = Instant.ofEpochMilli(RunStats.of(ledger).startedAtMillis());
        return Collections.max(List.of(lastStart, Cancellation.lastTime(ledger)));
    }
}
