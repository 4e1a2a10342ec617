package io.github.indexercoordinator.monitor.history;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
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

/**
 * Follows the events of a fleet that has no Redis, by polling one node's history and the ledgers. Confined to the event
 * loop of the CLI command that uses it.
 */
public final class PolledEvents {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /**
     * How far before the start of polling events are read, to allow for a node whose clock is behind. Older events are
     * not read, because they would be mistaken for new ones if a later poll used a different source.
     */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(10);

    private final RepeatingTimer timer;
    private final FleetHistory history;
    private final History.Query query;
    private final int jobs;
    private final Consumer<JsonObject> listener;
    private final Consumer<String> notes;
    /** The identities of the events already seen, ordered by the poll that last returned them. */
    private final Set<String> seen = new LinkedHashSet<>();

    private boolean failing;
    private String lastWarning = "";

    /** @param jobs the number of configured jobs */
    public PolledEvents(
            Vertx vertx, FleetHistory history, int jobs, Consumer<JsonObject> listener, Consumer<String> notes) {
        timer = new RepeatingTimer(new VertxTimers(vertx), "the poll for events", () -> INTERVAL, this::reportNews);
        this.history = history;
        this.query = new History.Query(
                Optional.empty(), Instant.now().minus(CLOCK_MARGIN), Limits.HISTORY_EVENTS, /* skips= */ true);
        this.jobs = jobs;
        this.listener = listener;
        this.notes = notes;
    }

    /** Starts polling. Fails if the first poll fails. The events of that poll are not reported. */
    public Future<Void> start() {
        return poll().onSuccess(past -> timer.start()).mapEmpty();
    }

    private Future<?> reportNews() {
        return poll().transform(news -> {
            if (news.succeeded()) {
                news.result().forEach(event -> listener.accept(event.json()));
            } else if (!failing) {
                notes.accept("not receiving events: " + news.cause().getMessage());
            }
            failing = news.failed();
            return Future.succeededFuture();
        });
    }

    private Future<List<PublishedEvent>> poll() {
        return history.runs(query).map(records -> {
            String warning =
                    records.page().outage().map(History.Outage::warning).orElse(lastWarning);
            if (!warning.equals(lastWarning)) {
                lastWarning = warning;
                notes.accept(warning);
            }
            return unseen(records.events());
        });
    }

    private List<PublishedEvent> unseen(List<PublishedEvent> events) {
        List<PublishedEvent> news = new ArrayList<>();
        for (PublishedEvent event : events) {
            // Compares identities, not whole events, because the node and the ledger describe the same start or end
            // with different details.
            String identity = EventEntry.atItsOwnTime(event.json()).identity();
            if (!seen.remove(identity)) {
                news.add(event);
            }
            seen.add(identity);
        }
        int perPoll = Limits.HISTORY_EVENTS + 2 * jobs;
        while (seen.size() > 2 * perPoll) {
            seen.remove(seen.iterator().next());
        }
        news.sort(Comparator.comparing(event -> event.event().at()));
        return news;
    }
}
