package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * A stopped run that keeps its locks, because it has left a statement such as {@code OPTIMIZE TABLE} running.
 *
 * @param session the id of that statement's MySQL session
 */
public record MaintenanceWait(String runId, long session) {
    private static final LedgerField<MaintenanceWait> FIELD = new LedgerField<>(
            "maintenanceWait",
            value -> JsonObject.of("run", value.runId, "session", value.session),
            json -> new MaintenanceWait(json.getString("run", ""), json.getLong("session")));

    /** The recorded wait; empty unless its run is still waiting and holds the lock, which may have been revoked. */
    public static Optional<MaintenanceWait> of(LockStatus status) {
        return status.ledger()
                .get(FIELD)
                .map(LedgerField.Tagged::value)
                .filter(wait -> status.holder()
                        .filter(holder -> !holder.hasEnded())
                        .filter(holder -> OwnerToken.runId(holder.ownerToken()).equals(wait.runId))
                        .isPresent());
    }

    /** Records that the run waits for the statement of this MySQL session. Idempotent. */
    public static Ledger record(Ledger ledger, LastRun run, long session) {
        return ledger.with(FIELD, run.fence(), new MaintenanceWait(run.id(), session));
    }
}
