package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/** When a run last saved its progress, as {@code index_cron} does after each slice. Such a run is not hung. */
public final class SavedProgress {
    private static final LedgerField<Instant> FIELD = new LedgerField<>(
            "progress", at -> JsonObject.of("at", at.toEpochMilli()), json -> Instant.ofEpochMilli(json.getLong("at")));

    private SavedProgress() {}

    /** When the job's last run last saved its progress; empty if it has saved none. */
    public static Optional<Instant> of(Ledger ledger) {
        return ledger.get(FIELD, ledger.fence());
    }

    /** Records that the run saved its progress at this time. Idempotent. */
    public static Ledger record(Ledger ledger, LastRun run, Instant at) {
        return ledger.with(FIELD, run.fence(), at);
    }
}
