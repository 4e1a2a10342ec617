package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.monitor.history.History;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** {@code GET /api/history?indexer=&since=&until=&limit=&skips=}: returns past events, newest first. */
public final class HistoryRoutes implements HttpRoutes {
    private static final int DEFAULT_LIMIT = 100;

    private final History history;
    private final InstantSource clock;
    private final HistoryReadLimiter limiter = new HistoryReadLimiter();

    /** @param clock supplies the current time, from which a relative {@code since} or {@code until} is calculated */
    public HistoryRoutes(History history, InstantSource clock) {
        this.history = history;
        this.clock = clock;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/history").handler(this::get);
    }

    private void get(RoutingContext request) {
        History.Query query = query(request);
        limiter.submit(() -> history.read(query))
                .map(page -> json(request, page))
                .onSuccess(request::json)
                .onFailure(request::fail);
    }

    private static JsonObject json(RoutingContext request, History.Page page) {
        JsonObject json = new JsonObject()
                .put("complete", page.complete())
                .put("events", TokenRule.visible(request, page.events().stream().map(EventEntry::json)));
        page.warning(EventJson::timestamp).ifPresent(warning -> {
            json.put("partial", warning);
            page.completeSince().ifPresent(start -> json.put("completeSince", EventJson.timestamp(start)));
        });
        page.next().ifPresent(place -> json.put("next", place.toString()));
        return json;
    }

    private History.Query query(RoutingContext request) {
        return new History.Query(
                Parameters.text(request, "indexer"),
                Parameters.since(request, clock.instant()).orElse(Instant.EPOCH),
                before(request),
                Parameters.text(request, "limit").map(HistoryRoutes::limit).orElse(DEFAULT_LIMIT),
                Parameters.flag(request, "skips"));
    }

    /**
     * Converts {@code until} to an exclusive upper bound. The parameter is either the {@code next} id of an earlier
     * response, or a time whose events are included.
     */
    private Optional<EventId> before(RoutingContext request) {
        return Parameters.text(request, "until")
                .flatMap(EventId::parse)
                .or(() -> Parameters.time(request, "until", clock.instant())
                        .map(time -> new EventId(time.toEpochMilli() + 1, 0)));
    }

    private static int limit(String text) {
        if (text.matches("[0-9]{1,4}")
                && Integer.parseInt(text) >= 1
                && Integer.parseInt(text) <= Limits.HISTORY_EVENTS) {
            return Integer.parseInt(text);
        }
        throw new HttpException(
                400,
                "limit must be a number from 1 to %d, not \"%s\"."
                        .formatted(Limits.HISTORY_EVENTS, PrintableText.excerpt(text)));
    }
}
