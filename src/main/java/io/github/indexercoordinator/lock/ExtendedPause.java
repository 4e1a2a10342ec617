package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * Keeps a pause that a longer pause with a different reason has replaced. A resume that names the longer pause's reason
 * restores the kept pause, so a script that pauses and resumes a job does not end an operator's pause early.
 */
final class ExtendedPause {
    /** The kept pause, stored with the number of the pause that replaced it. */
    private static final LedgerField<Pause> FIELD = new LedgerField<>(
            "extendedPause",
            pause -> JsonObject.of(
                    "number", pause.number(), "until", pause.untilMicros(), "by", pause.by(), "reason", pause.reason()),
            json -> new Pause(
                    json.getLong("number"),
                    json.getLong("until"),
                    json.getString("by", ""),
                    json.getString("reason", ""),
                    0));

    private ExtendedPause() {}

    /**
     * Records the pause that {@code next} replaces, at a time in µs. If {@code next} has the same reason as the current
     * pause, the existing record is kept.
     */
    static Ledger keep(Ledger ledger, Pause next, long clock) {
        Optional<Pause> replaced =
                ledger.pause().reason().equals(next.reason()) ? beneath(ledger) : Optional.of(ledger.pause());
        return replaced.filter(pause -> pause.untilMicros() > clock)
                .map(pause -> ledger.withNewest(
                        FIELD, clock, new Pause(next.number(), pause.untilMicros(), pause.by(), pause.reason(), 0)))
                .orElse(ledger);
    }

    /**
     * The pause state after a resume that names the current pause's reason, at a time in µs. This is the kept pause,
     * unless there is none or it has expired.
     */
    static Pause restored(Ledger ledger, long clock) {
        return beneath(ledger)
                .filter(pause -> pause.untilMicros() > clock)
                .map(pause -> new Pause(
                        ledger.pause().nextNumber(clock),
                        pause.untilMicros(),
                        pause.by(),
                        pause.reason(),
                        clock / 1000))
                .orElseGet(() -> ledger.pause().ended(clock));
    }

    private static Optional<Pause> beneath(Ledger ledger) {
        return ledger.get(FIELD)
                .map(LedgerField.Tagged::value)
                .filter(pause -> pause.number() == ledger.pause().number());
    }
}
