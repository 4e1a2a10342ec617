package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.ErrorLine;
import io.github.indexercoordinator.event.ShortOutput;
import io.vertx.core.json.JsonObject;
import java.util.Optional;

/**
 * A job's newest failed {@code exec --capture}.
 *
 * @param errorLine the line of its output that best explains the failure, with secrets masked; may be empty
 */
public record CapturedFailure(String runId, String errorLine) {
    private static final int MAX_LINE_LENGTH = 200;
    private static final LedgerField<CapturedFailure> FIELD = new LedgerField<>(
            "capturedFailure",
            failure -> JsonObject.of("run", failure.runId, "error", failure.errorLine),
            json -> new CapturedFailure(json.getString("run", ""), json.getString("error", "")));

    /** The recorded failure, if it belongs to this run. */
    public static Optional<CapturedFailure> of(Ledger ledger, String runId) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).filter(failure -> runId.equals(failure.runId));
    }

    /** Records a failed run. Secrets in the output must already be masked. Idempotent. */
    public static Ledger record(Ledger ledger, LastRun run, String output) {
        return ledger.with(
                FIELD,
                run.fence(),
                new CapturedFailure(run.id(), ShortOutput.line(ErrorLine.of(output), MAX_LINE_LENGTH)));
    }
}
