package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Optional;

/** Neutralizes a ledger that was copied from a different database, so that nothing in it can start or pause a job. */
public final class RestoredLedger {
    private static final LedgerField<String> PENDING_IN = new LedgerField<>(
            "restored",
            database -> new JsonObject().put("database", database),
            json -> Objects.requireNonNull(json.getString("database")));

    private RestoredLedger() {}

    /** Returns the text to use in place of one that was written in {@code database}. */
    public static String neutralize(String text, String database) {
        Copy copy = Copy.of(text);
        if (copy.newerFormat()) {
            return text;
        }
        Ledger copied = copy.ledger();
        // Keep a run that has not ended. Otherwise its copied lock would look like an external program's, and triggers
        // would be skipped instead of queued.
        Ledger kept = copied.last().info().endedAtMillis() == 0 ? Ledger.NONE.execStarted(copied.last()) : Ledger.NONE;
        if (copied.hasPendingRun() || Retry.outstanding(copied).isPresent()) {
            kept = kept.with(PENDING_IN, copied.fence(), database);
        }
        return LedgerText.write(kept, UnknownFields.NONE);
    }

    /**
     * The database from which a pending run or retry was copied and then discarded. Empty once the job has been
     * triggered in this database.
     */
    public static Optional<String> pendingIn(Ledger ledger) {
        return ledger.get(PENDING_IN)
                .filter(origin ->
                        ledger.wantedFence() == 0 || (!ledger.hasPendingRun() && ledger.fence() < origin.fence()))
                .map(LedgerField.Tagged::value);
    }
}
