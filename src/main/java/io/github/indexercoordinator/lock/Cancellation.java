package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The latest {@code cancel} that dropped pending work, stored so that a trigger's sender can distinguish a cancellation
 * from a completed run. Each trigger waits for a run with a minimum fencing token. The cancel dropped those whose
 * minimum is above {@code aboveFence} and at most this field's {@link LedgerField.Tagged#fence}.
 *
 * @param aboveFence the ledger's {@code settledFence} before the cancel
 * @param by the operator's name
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
     * When an operator last ran {@code cancel}, even if there was nothing to cancel. A server that cannot reach the
     * stores keeps a due slot only in memory, and needs this time to drop the slot after it reconnects.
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

    /**
     * Drops the queued trigger, the planned retry and any missed run, and prevents a restart of the run in progress.
     *
     * @param clock the store's time, in µs since 1970
     */
    static Ledger dropPending(Ledger stored, String by, long clock) {
        Ledger ledger = DeferredTriggers.accept(stored, Duration.ZERO, clock);
        // A retry is planned only while settledFence equals its failed run's fencing token, so adding 1 drops it.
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

    /** Records that the runs that were due until this time, in µs since 1970, are no longer expected. */
    static Ledger dismissMissedRuns(Ledger ledger, long clock) {
        return ledger.withNewest(TIME, clock, Instant.ofEpochMilli(clock / 1000));
    }

    /** The operator who cancelled the triggers that waited for a run with at least this fencing token. */
    static Optional<String> by(Ledger ledger, long want) {
        return ledger.get(FIELD)
                .filter(cancelled -> cancelled.value().aboveFence < want && want <= cancelled.fence())
                .map(cancelled -> cancelled.value().by);
    }
}
