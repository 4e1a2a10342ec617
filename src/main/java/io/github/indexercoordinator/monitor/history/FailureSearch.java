package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Pages through a history and drops the successful runs, so that they cannot hide the failures. Single-use. */
final class FailureSearch {
    private static final int MAX_PAGES = 200;

    private final History history;
    private final History.Query query;
    private final List<EventEntry> kept = new ArrayList<>();
    /** The end events of successful runs whose start event has not been read yet, by run id. */
    private final Map<String, EventEntry> successes = new HashMap<>();

    /** The latest {@code completeSince} of the pages read so far; empty if any of those pages has none. */
    private Optional<Instant> completeSince = Optional.of(Instant.MIN);

    FailureSearch(History history, History.Query query) {
        this.history = history;
        this.query = query;
    }

    /**
     * Reads pages until the query's limit is reached, the history ends, or {@link #MAX_PAGES} have been read. The last
     * page is not truncated, so the result may exceed the limit.
     */
    Future<History.Page> run() {
        return read(query, MAX_PAGES);
    }

    private Future<History.Page> read(History.Query part, int pagesLeft) {
        return history.read(part).compose(page -> {
            page.events().forEach(this::take);
            completeSince = completeSince.flatMap(
                    earlier -> page.completeSince().map(start -> start.isAfter(earlier) ? start : earlier));
            if (page.next().isPresent() && pagesLeft > 1 && kept.size() < query.limit()) {
                return read(query.olderThan(page.next().get()), pagesLeft - 1);
            }
            return Future.succeededFuture(
                    new History.Page(kept, page.next(), query.since(), completeSince, page.outage()));
        });
    }

    private void take(EventEntry entry) {
        CoordinatorEvent event =
                EventReader.read(entry.json()).map(PublishedEvent::event).orElse(null);
        if (event instanceof Released end && end.succeeded()) {
            successes.put(end.run().runId(), entry);
        } else if (event instanceof LockWon start) {
            EventEntry success = successes.remove(start.run().runId());
            // A takeover is kept even if it succeeded, because it shows what happened to the previous run.
            if (success == null || start.previous().isPresent()) {
                Optional.ofNullable(success).ifPresent(kept::add);
                kept.add(entry);
            }
        } else if (event instanceof Released || event instanceof LockLost || event instanceof LockRevoked) {
            kept.add(entry);
        }
    }
}
