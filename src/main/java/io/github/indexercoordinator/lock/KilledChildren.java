package io.github.indexercoordinator.lock;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The job's newest run that did not fail although its child processes were killed, as with {@code waitForChildren: 0s}.
 *
 * @param since when the first run of the current series of such runs ended. A new series starts only if the record was
 *     cleared and at least an hour has passed since {@code at}.
 * @param at when the newest run of the series ended
 * @param cleared whether a later run has succeeded without leaving child processes
 * @param programs the names of the killed processes; empty if unknown
 */
public record KilledChildren(
        String node, String runId, Instant since, Instant at, boolean cleared, List<String> programs) {
    private static final LedgerField<KilledChildren> FIELD =
            new LedgerField<>("killedChildren", KilledChildren::toJson, KilledChildren::fromJson);

    private static final Duration SERIES_GAP = Duration.ofHours(1);

    public static Optional<KilledChildren> in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value);
    }

    /** Records a run whose child processes were killed. Idempotent. */
    public static Ledger record(Ledger ledger, LastRun run, List<String> programs) {
        Instant at = Instant.ofEpochMilli(run.info().endedAtMillis());
        Instant since = in(ledger)
                .filter(before -> !before.cleared || before.at.plus(SERIES_GAP).isAfter(at))
                .map(KilledChildren::since)
                .orElse(at);
        return ledger.with(
                FIELD,
                run.fence(),
                new KilledChildren(run.info().node(), run.id(), since, at, /* cleared= */ false, programs));
    }

    /** Records a run that succeeded and left no process behind. Idempotent. */
    public static Ledger clear(Ledger ledger, LastRun run) {
        return in(ledger)
                .filter(open -> !open.cleared)
                .map(open -> new KilledChildren(
                        open.node, open.runId, open.since, open.at, /* cleared= */ true, open.programs))
                .map(over -> ledger.with(FIELD, run.fence(), over))
                .orElse(ledger);
    }

    private JsonObject toJson() {
        JsonObject json = JsonObject.of(
                "node", node, "run", runId, "since", since.toEpochMilli(), "at", at.toEpochMilli(), "cleared", cleared);
        return programs.isEmpty() ? json : json.put("programs", new JsonArray(programs));
    }

    private static KilledChildren fromJson(JsonObject json) {
        return new KilledChildren(
                json.getString("node", ""),
                json.getString("run", ""),
                Instant.ofEpochMilli(json.getLong("since")),
                Instant.ofEpochMilli(json.getLong("at")),
                json.getBoolean("cleared"),
                json.getJsonArray("programs", JsonArray.of()).stream()
                        .map(String::valueOf)
                        .toList());
    }
}
