package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.IndexerSettings;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/**
 * Records that nodes have loaded a job with {@code enabled: false}, and when the job was enabled again. Health
 * deadlines and commands that wait for a run use this record. Whether a node starts a run depends only on that node's
 * own configuration.
 */
public final class DisabledMark {
    /**
     * Whether the job is disabled. The field's {@link LedgerField.Tagged#fence} is the time of the change, in µs since
     * 1970.
     */
    public static final LedgerField<Boolean> FIELD = new LedgerField<>(
            "disabled",
            set -> JsonObject.of("set", set),
            json -> json.getBoolean("set").booleanValue());

    private DisabledMark() {}

    public static boolean isSet(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).orElse(false);
    }

    /**
     * When the job was last enabled, or 1970 if it was never disabled. Empty while the job is disabled, and until a
     * node has cleared the mark.
     */
    public static Optional<Instant> enabledSince(IndexerSettings job, Ledger ledger) {
        if (!job.policy().enabled() || isSet(ledger)) {
            return Optional.empty();
        }
        long micros = ledger.get(FIELD).map(LedgerField.Tagged::fence).orElse(0L);
        return Optional.of(Instant.ofEpochMilli(micros / 1000));
    }
}
