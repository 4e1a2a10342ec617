package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * An operator's newest {@code cancel} that dropped pending work. It is tagged with the highest fencing token that it
 * settled, so that a trigger's sender can tell it from a completed run.
 *
 * @param above the triggers that wanted a higher fencing token than this were dropped
 */
record Cancellation(long above, String by) {
    private static final LedgerField<Cancellation> FIELD = new LedgerField<>(
            "cancelled",
            value -> JsonObject.of("above", value.above, "by", value.by),
            json -> new Cancellation(json.getLong("above"), json.getString("by", "")));

    /** Settles the current run, the queued trigger and the planned retry, as far as they exist. */
    static Ledger dropPending(Ledger ledger, String by) {
        // A retry is outstanding only while its failed run is the newest settled one.
        long upTo = Math.max(
                ledger.wanted(), ledger.settled() + (Retry.outstanding(ledger).isPresent() ? 1 : 0));
        return upTo == ledger.settled()
                ? ledger
                : ledger.cancelledUpTo(upTo).with(FIELD, upTo, new Cancellation(ledger.settled(), by));
    }

    /** Who cancelled the trigger that wanted this fencing token. */
    static Optional<String> by(Ledger ledger, long want) {
        return ledger.get(FIELD)
                .filter(cancelled -> cancelled.value().above < want && want <= cancelled.fence())
                .map(cancelled -> cancelled.value().by);
    }
}
