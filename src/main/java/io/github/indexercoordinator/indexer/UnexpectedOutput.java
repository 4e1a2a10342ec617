package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.event.ShortOutput;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerField;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/**
 * The newest successful run that printed something although its job has {@code warnOnOutput}. It is kept in the ledger.
 *
 * @param line one masked line of that output
 * @param since the end of the first run with output since the last run without output
 * @param cleared whether a later run has succeeded without output
 */
public record UnexpectedOutput(String node, String runId, String line, Instant since, boolean cleared) {
    private static final LedgerField<UnexpectedOutput> FIELD =
            new LedgerField<>("unexpectedOutput", UnexpectedOutput::toJson, UnexpectedOutput::fromJson);

    private static final int MAX_LINE_LENGTH = 200;

    public static Optional<UnexpectedOutput> in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value);
    }

    /**
     * Records the end of a run in the ledger. Only successful runs count. Idempotent.
     *
     * @param line a line of the run's output; empty if the run printed nothing, or its job allows output
     */
    public static Ledger update(Ledger ledger, LastRun run, Optional<String> line) {
        Optional<UnexpectedOutput> open = in(ledger).filter(known -> !known.cleared);
        Instant since = open.map(UnexpectedOutput::since)
                .orElse(Instant.ofEpochMilli(run.info().endedAtMillis()));
        return line.map(text -> ShortOutput.line(text, MAX_LINE_LENGTH))
                .map(text -> new UnexpectedOutput(run.info().node(), run.id(), text, since, /* cleared= */ false))
                .or(() -> open.map(
                        over -> new UnexpectedOutput(over.node, over.runId, over.line, since, /* cleared= */ true)))
                .filter(next -> run.info().outcome().succeeded())
                .map(next -> ledger.with(FIELD, run.fence(), next))
                .orElse(ledger);
    }

    private JsonObject toJson() {
        return JsonObject.of(
                "node", node, "run", runId, "line", line, "since", since.toEpochMilli(), "cleared", cleared);
    }

    private static UnexpectedOutput fromJson(JsonObject json) {
        return new UnexpectedOutput(
                json.getString("node", ""),
                json.getString("run", ""),
                json.getString("line", ""),
                Instant.ofEpochMilli(json.getLong("since")),
                json.getBoolean("cleared"));
    }
}
