package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/**
 * A shared record with which an {@code exec} reports that Redis has missed its events. The command exits without
 * reaching Redis, so a node turns the record into a gap. Thread-safe.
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
     * Deletes the record if it exists. The listener runs afterwards, so that it also covers a report in between. If the
     * node dies before it has passed the loss on, the registration that it leaves in Redis causes the gap.
     */
    public Future<?> collect(Runnable onLoss) {
        return records.read(KIND, NAME)
                .compose(found -> found.isPresent()
                        ? records.delete(KIND, NAME).andThen(deleted -> onLoss.run())
                        : Future.succeededFuture(false));
    }
}
