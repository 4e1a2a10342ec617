package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;

/**
 * The duration of a job's last run, as in its {@code released} event. It cannot be computed from the ledger's start and
 * end times, which come from two different clocks and include the time to take the lock.
 */
public final class MeasuredDuration {
    private static final LedgerField<Duration> FIELD = new LedgerField<>(
            "took",
            took -> JsonObject.of("ms", took.toMillis()),
            json -> Duration.ofMillis(Math.max(0, json.getLong("ms"))));

    private MeasuredDuration() {}

    public static Ledger record(Ledger ledger, LastRun run, Duration took) {
        return run.info().countsAsResult() ? ledger.with(FIELD, run.fence(), took) : ledger;
    }

    /**
     * The last run's duration. Empty while the run has not released its lock. Also empty for a run that does not
     * {@linkplain RunInfo#countsAsResult count as a result}, or that an older version ran.
     */
    public static Optional<Duration> ofLastRun(Ledger ledger) {
        return ledger.get(FIELD).filter(took -> took.fence() == ledger.fence()).map(LedgerField.Tagged::value);
    }
}
