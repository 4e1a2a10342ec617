package io.github.indexercoordinator.monitor.fleet;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerField;
import io.github.indexercoordinator.lock.LockOperations;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Optional;

/**
 * The consecutive failed calls of a job's {@code ping} URL, across all nodes. It is stored in the job's ledger.
 *
 * @param node the node whose call last changed the count or the error
 * @param error the error message, without secrets
 */
public record PingFailure(int times, Instant since, String node, String error) {
    private static final PingFailure NONE = new PingFailure(0, Instant.EPOCH, "", "");
    private static final LedgerField<PingFailure> FIELD =
            new LedgerField<>("ping", PingFailure::toJson, PingFailure::fromJson);

    /**
     * The number of failures at which a problem is reported. The count stops here, so that repeating the same error
     * causes no further writes.
     */
    public static final int REPORTED_FROM = 2;

    public static PingFailure in(Ledger ledger) {
        return ledger.get(FIELD).map(LedgerField.Tagged::value).orElse(NONE);
    }

    /** Records the result of a call: its error, or empty if it succeeded. */
    public static Future<?> record(LockOperations locks, String job, String node, Optional<String> error) {
        return locks.status(job).compose(status -> {
            PingFailure before = in(status.ledger());
            Instant since = before.times > 0 ? before.since : Instant.ofEpochMilli(status.clockMicros() / 1000);
            PingFailure next = error.map(
                            text -> new PingFailure(Math.min(before.times + 1, REPORTED_FROM), since, node, text))
                    .orElse(NONE);
            boolean unchanged = next.times == before.times && next.error.equals(before.error);
            return unchanged
                    ? Future.succeededFuture()
                    : locks.set(job, FIELD, next).mapEmpty();
        });
    }

    private JsonObject toJson() {
        return JsonObject.of("times", times, "since", since.toEpochMilli(), "node", node, "error", error);
    }

    private static PingFailure fromJson(JsonObject json) {
        return new PingFailure(
                json.getInteger("times"),
                Instant.ofEpochMilli(json.getLong("since")),
                json.getString("node", ""),
                json.getString("error", ""));
    }
}
