package io.github.indexercoordinator.monitor.notify;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the details of a job's last failed run, or last run with unexpected output, to the node that sends the
 * notification. The details are kept in a shared record, so this also works without Redis. Thread-safe.
 *
 * @param outputs returns the masked output of one of this node's runs, by its id
 */
public record FailedRuns(
        LiveConfiguration configuration, SharedRecords records, Function<String, Optional<String>> outputs)
        implements EventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(FailedRuns.class);
    private static final String KIND = "failed-run";
    private static final Duration KEPT = Duration.ofDays(7);

    /**
     * The maximum number of runs whose details are read for one message. A mail describes only this many problems in
     * full.
     */
    private static final int MAX_READS = MessageText.MAX_DESCRIBED;

    public FailedRuns {
        records.validate(KIND, run -> run.getValue("runId") instanceof String);
    }

    /** Receives this node's own events. */
    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        Configuration current = configuration.current();
        if (event instanceof Released end && !current.notifications().targets().isEmpty()) {
            IndexerSettings job = current.indexers().get(end.indexerId());
            if (!end.failed()
                    && !(end.succeeded() && job != null && job.policy().warnOnOutput())) {
                return;
            }
            String output = current.events().outputTail() == 0
                    ? ""
                    : outputs.apply(end.run().runId()).orElse("");
            if (end.succeeded() && output.isBlank()) {
                return;
            }
            store(records, end, output)
                    .onFailure(cause -> LOG.debug("the details of a failed run were not stored", cause));
        }
    }

    /** Stores the details of a failed run, with the end of its masked output. */
    public static Future<Void> store(SharedRecords records, Released end, String output) {
        return records.put(KIND, end.indexerId(), FailedRun.of(end, output).toJson(), KEPT);
    }

    /** Adds the stored run details to a message. Never fails, because the message should be sent even without them. */
    Future<Notification> addTo(Notification message) {
        List<Future<Notification.Item>> items = IntStream.range(
                        0, message.items().size())
                .mapToObj(i -> i < MAX_READS
                        ? withRun(message.items().get(i))
                        : Future.succeededFuture(message.items().get(i)))
                .toList();
        return Future.all(items).map(all -> new Notification(message.status(), all.list()));
    }

    private Future<Notification.Item> withRun(Notification.Item item) {
        String runId = item.problem().notes().runId();
        if (runId.isEmpty() || !item.needsDetails()) {
            return Future.succeededFuture(item);
        }
        return records.read(KIND, item.problem().subject())
                .map(stored -> stored.map(record -> FailedRun.fromJson(record.value()))
                        .filter(run -> run.id().equals(runId)))
                .map(run -> new Notification.Item(item.problem(), item.ending(), run))
                .otherwise(item);
    }
}
