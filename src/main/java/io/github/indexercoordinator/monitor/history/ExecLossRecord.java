package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/**
 * A shared record with which an {@code exec} reports that its events did not reach Redis. The command exits without
 * waiting for Redis to recover, so a node later reads the record and marks a gap in the history. Thread-safe.
 */
public record ExecLossRecord(SharedRecords records) {
    private static final String KIND = "unpublished";
    private static final String NAME = "exec";
    private static final Duration KEPT_FOR = Duration.ofDays(7);

    /** Writes the record to the stores that respond. Never fails. */
    public Future<?> report() {
        return records.put(KIND, NAME, JsonObject.of("lost", true), KEPT_FOR).otherwiseEmpty();
    }

    /**
     * Deletes the record if it exists, and then calls {@code onLoss}. This order ensures that the gap also covers a
     * loss that is reported between the read and the deletion. If the node dies before it has marked the gap, Redis
     * still shows a gap, because the node did not deregister there (see {@code LossReporter}).
     */
    public Future<?> collect(Runnable onLoss) {
        return records.read(KIND, NAME)
                .compose(found -> found.isPresent()
                        ? records.delete(KIND, NAME).andThen(deleted -> onLoss.run())
                        : Future.succeededFuture(false));
    }
}
