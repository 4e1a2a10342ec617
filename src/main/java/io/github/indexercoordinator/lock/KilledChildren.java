package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The job's newest completed run whose child processes were killed after {@code waitForChildren}.
 *
 * @param since when the first run of the current series of such runs ended. A new series starts only if the record was
 *     cleared and at least an hour has passed since {@code at}.
 * @param at when the newest run of the series ended
 * @param cleared whether a later run has succeeded without leaving child processes
 */
public record KilledChildren(String node, String runId, Instant since, Instant at, boolean cleared) {
    private static final LedgerField<KilledChildren> FIELD =
            new LedgerField<>("killedChildren", KilledChildren::toJson, KilledChildren::fromJson);

    private static final Duration SERIES_GAP = Duration.ofHours(1);

    public static Optional<KilledChildren> in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value);
    }

    /** Records a completed run whose child processes were killed. Idempotent. */
    public static Ledger record(Ledger ledger, LastRun run) {
        Instant at = Instant.ofEpochMilli(run.info().endedAtMillis());
        Instant since = in(ledger)
                .filter(before -> !before.cleared || before.at.plus(SERIES_GAP).isAfter(at))
                .map(KilledChildren::since)
                .orElse(at);
        return ledger.with(
                FIELD, run.fence(), new KilledChildren(run.info().node(), run.id(), since, at, /* cleared= */ false));
    }

    /** Records a run that succeeded and left no process behind. Idempotent. */
    public static Ledger clear(Ledger ledger, LastRun run) {
        return in(ledger)
                .filter(open -> !open.cleared)
                .map(open -> new KilledChildren(open.node, open.runId, open.since, open.at, /* cleared= */ true))
                .map(over -> ledger.with(FIELD, run.fence(), over))
                .orElse(ledger);
    }

    private JsonObject toJson() {
        return JsonObject.of(
                "node", node, "run", runId, "since", since.toEpochMilli(), "at", at.toEpochMilli(), "cleared", cleared);
    }

    private static KilledChildren fromJson(JsonObject json) {
        return new KilledChildren(
                json.getString("node", ""),
                json.getString("run", ""),
                Instant.ofEpochMilli(json.getLong("since")),
                Instant.ofEpochMilli(json.getLong("at")),
                json.getBoolean("cleared"));
    }
}
