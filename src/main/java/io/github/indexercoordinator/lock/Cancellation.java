package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An operator's newest {@code cancel} that dropped pending work. The record is tagged with the highest fencing token
 * that it settled, so that a trigger's sender can distinguish a cancellation from a completed run.
 *
 * @param aboveFence the triggers that wanted a higher fencing token than this, up to the tag, were dropped
 */
public record Cancellation(long aboveFence, String by) {
    private static final LedgerField<Cancellation> FIELD = new LedgerField<>(
            "cancelled",
            value -> JsonObject.of("above", value.aboveFence, "by", value.by),
            json -> new Cancellation(json.getLong("above"), json.getString("by", "")));

    private static final LedgerField<Instant> TIME = new LedgerField<>(
            "cancelledAt",
            at -> JsonObject.of("at", at.toEpochMilli()),
            json -> Instant.ofEpochMilli(json.getLong("at")));

    private static final LedgerField<JsonObject> REQUEST =
            new LedgerField<>("cancelRequested", Function.identity(), Function.identity());

    /**
     * When an operator last ran {@code cancel}, even if there was nothing to cancel. A slot that waits on a
     * disconnected server is in no store, so that server needs this time to drop the slot.
     */
    public static Instant lastRequest(Ledger ledger) {
        Instant requested = ledger.get(REQUEST)
                .map(request -> Instant.ofEpochMilli(request.fence() / 1000))
                .orElse(Instant.EPOCH);
        return Collections.max(List.of(requested, lastTime(ledger)));
    }

    /** When an operator last cancelled anything. The runs that were due until then are no longer expected. */
    public static Instant lastTime(Ledger ledger) {
        return ledger.get(TIME).map(LedgerField.Tagged::value).orElse(Instant.EPOCH);
    }

    /** Settles the current run, the queued trigger, the planned retry and a missed run, at a time in µs. */
    static Ledger dropPending(Ledger ledger, String by, long clock) {
        // A retry is outstanding only while its failed run is the newest settled one.
        long upTo = Math.max(
                ledger.wantedFence(),
                ledger.settledFence() + (Retry.outstanding(ledger).isPresent() ? 1 : 0));
        boolean pending = upTo > ledger.settledFence();
        Ledger settled = pending
                ? ledger.cancelledUpTo(upTo).with(FIELD, upTo, new Cancellation(ledger.settledFence(), by))
                : ledger;
        return pending
                        || DroppedTrigger.outstanding(ledger).isPresent()
                        || WaitingCalls.outstanding(ledger).isPresent()
                ? dismissMissedRuns(settled, clock)
                : ledger.with(REQUEST, clock, JsonObject.of());
    }

    /** The runs that were due until this time in µs are no longer expected. */
    static Ledger dismissMissedRuns(Ledger ledger, long clock) {
        return ledger.withNewest(TIME, clock, Instant.ofEpochMilli(clock / 1000));
    }

    /** The operator who cancelled the trigger that wanted this fencing token. */
    static Optional<String> by(Ledger ledger, long want) {
        return ledger.get(FIELD)
                .filter(cancelled -> cancelled.value().aboveFence < want && want <= cancelled.fence())
                .map(cancelled -> cancelled.value().by);
    }
}
