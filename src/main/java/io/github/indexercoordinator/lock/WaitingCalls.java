package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The calls of {@code exec --slot} that are still waiting for a run. Only their callers can start the command, so they
 * renew this record while they wait. If the record expires, the callers have given up or were killed, and the run is
 * reported as missed.
 *
 * @param since the time of the oldest call
 * @param newest the time of the newest call
 * @param expiresAt when the callers count as gone
 */
public record WaitingCalls(Instant since, Instant newest, Instant expiresAt) {
    /**
     * How long the record is valid. It is renewed after half of this time, so all waiting callers together cause two
     * renewals a minute.
     */
    public static final Duration LIFETIME = Duration.ofMinutes(1);

    /** How much the time of one call may vary, because each try derives it from the stores' clocks again. */
    private static final Duration SAME_CALL = Duration.ofSeconds(2);

    private static final LedgerField<WaitingCalls> FIELD =
            new LedgerField<>("slotCalls", WaitingCalls::toJson, WaitingCalls::fromJson);

    /** The waiting calls; empty once a run has started after the newest call, or an operator has cancelled the job. */
    public static Optional<WaitingCalls> outstanding(Ledger ledger) {
        return ledger.get(FIELD)
                .map(LedgerField.Tagged::value)
                .filter(calls -> calls.newest.isAfter(DroppedTrigger.settledUntil(ledger)));
    }

    /** Adds or renews a call. Both times are by the store's clock. */
    static Ledger record(Ledger ledger, Instant calledAt, Instant storeTime) {
        // Times are compared with the precision in which they are stored.
        Instant call = calledAt.truncatedTo(ChronoUnit.MILLIS);
        Instant now = storeTime.truncatedTo(ChronoUnit.MILLIS);
        WaitingCalls known = outstanding(ledger).orElse(new WaitingCalls(call, Instant.EPOCH, now));
        boolean isNewest = call.isAfter(known.newest);
        if (!isNewest && known.expiresAt.isAfter(now.plus(LIFETIME.dividedBy(2)))) {
            return ledger;
        }
        return ledger.withNewest(
                FIELD,
                ChronoUnit.MICROS.between(Instant.EPOCH, storeTime),
                new WaitingCalls(known.since, isNewest ? call : known.newest, now.plus(LIFETIME)));
    }

    /**
     * Ends the record if a run has covered its newest call. That run may have started before the call, on a server that
     * could not see the record.
     */
    static Ledger withdraw(Ledger ledger, Instant coveredCall, long clockMicros) {
        return outstanding(ledger)
                .filter(calls ->
                        Duration.between(calls.newest, coveredCall).abs().compareTo(SAME_CALL) < 0)
                .map(calls -> ledger.withNewest(
                        FIELD, clockMicros, new WaitingCalls(Instant.EPOCH, Instant.EPOCH, Instant.EPOCH)))
                .orElse(ledger);
    }

    private JsonObject toJson() {
        return JsonObject.of(
                "since", since.toEpochMilli(), "newest", newest.toEpochMilli(), "until", expiresAt.toEpochMilli());
    }

    private static WaitingCalls fromJson(JsonObject json) {
        return new WaitingCalls(
                Instant.ofEpochMilli(json.getLong("since")),
                Instant.ofEpochMilli(json.getLong("newest")),
                Instant.ofEpochMilli(json.getLong("until")));
    }
}
