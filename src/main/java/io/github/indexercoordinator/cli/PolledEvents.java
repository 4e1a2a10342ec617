package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.History;
import io.github.indexercoordinator.event.PublishedEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Follows a fleet without Redis by polling one node's events and the ledgers. Used on the command's event loop. */
final class PolledEvents {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final RunSource source;
    private final List<String> jobs;
    private final Consumer<JsonObject> listener;
    private final Consumer<String> notes;
    /** Ordered by the poll that last returned them. */
    private final Set<String> seen = new LinkedHashSet<>();

    private boolean failing;

    PolledEvents(
            Vertx vertx, RunSource source, List<String> jobs, Consumer<JsonObject> listener, Consumer<String> notes) {
        this.vertx = vertx;
        this.source = source;
        this.jobs = List.copyOf(jobs);
        this.listener = listener;
        this.notes = notes;
    }

    /** Fails if the first poll does. Events up to that poll are not reported. */
    Future<Void> start() {
        return poll().onSuccess(past -> pollLater()).mapEmpty();
    }

    private void pollLater() {
        vertx.setTimer(
                INTERVAL.toMillis(),
                timer -> poll().onComplete(news -> {
                    if (news.succeeded()) {
                        news.result().forEach(event -> listener.accept(event.json()));
                    } else if (!failing) {
                        notes.accept("not receiving events: " + news.cause().getMessage());
                    }
                    failing = news.failed();
                    pollLater();
                }));
    }

    private Future<List<PublishedEvent>> poll() {
        History.Query query =
                new History.Query(Optional.empty(), Instant.EPOCH, Limits.HISTORY_EVENTS, /* skips= */ true);
        return source.records(jobs, query).map(records -> unseen(records.events()));
    }

    private List<PublishedEvent> unseen(List<PublishedEvent> events) {
        List<PublishedEvent> news = new ArrayList<>();
        for (PublishedEvent event : events) {
            String identity = identity(event);
            if (!seen.remove(identity)) {
                news.add(event);
            }
            seen.add(identity);
        }
        int perPoll = Limits.HISTORY_EVENTS + 2 * jobs.size();
        while (seen.size() > 2 * perPoll) {
            seen.remove(seen.iterator().next());
        }
        news.sort(Comparator.comparing(event -> event.event().at()));
        return news;
    }

    /** The node and the ledger describe the same start or end with different details. */
    private static String identity(PublishedEvent event) {
        return event.as(LockWon.class)
                .map(LockWon::run)
                .or(() -> event.as(Released.class).map(Released::run))
                .map(run -> event.event().event() + " " + run.runId())
                .orElseGet(event.json()::encode);
    }
}
