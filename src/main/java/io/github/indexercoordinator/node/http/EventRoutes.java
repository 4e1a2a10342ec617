package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.PrintableText;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.event.RecentEvents.EncodedEvent;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /api/events?indexer=&heartbeats=}: streams the fleet's events as server-sent events. With
 * {@code Last-Event-ID}, it first replays the events after that id.
 */
public final class EventRoutes implements HttpRoutes {
    // Shorter than the server's own idle timeout, and than the one-minute timeout of most proxies.
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

    private final Vertx vertx;
    private final RecentEvents events;
    private final Optional<EventJournal> journal;
    private final String node;
    private final Map<EventStream, SubscriberFeed> clients = new HashMap<>();
    /** Whether a send to the subscribers is already scheduled, so that a burst of events causes only one. */
    private final AtomicBoolean sendScheduled = new AtomicBoolean();

    private Runnable unsubscribe = () -> {};
    private boolean stopping;

    /** Without a journal, subscribers can resume only on this node, and only until it restarts. */
    public EventRoutes(Vertx vertx, String node, RecentEvents events, Optional<EventJournal> journal) {
        this.vertx = vertx;
        this.node = node;
        this.events = events;
        this.journal = journal;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/events").handler(this::get);
        Context here = vertx.getOrCreateContext();
        unsubscribe = events.subscribe(event -> onEvent(event, here));
        // The timer stops when the calling verticle is undeployed.
        RepeatingTimer.of(new VertxTimers(vertx), "the keep-alive of event streams", () -> KEEP_ALIVE, this::keepAlive)
                .start();
    }

    private void keepAlive() {
        clients.keySet().forEach(EventStream::keepAlive);
        // The journal may have grown while the subscription to Redis was down.
        clients.values().forEach(SubscriberFeed::send);
    }

    @Override
    public void end() {
        stopping = true;
        unsubscribe.run();
        List.copyOf(clients.keySet()).forEach(EventStream::end);
    }

    private void get(RoutingContext request) {
        // A new EventSource cannot set the header, so it uses the parameter. After a reconnect, the header has the
        // newer id.
        @Nullable
        String seen = Optional.ofNullable(request.request().getHeader("Last-Event-ID"))
                .or(() -> Parameters.text(request, "lastEventId"))
                .orElse(null);
        Optional<EventId> after = Optional.ofNullable(seen).flatMap(EventId::parse);
        if (seen != null && after.isEmpty()) {
            throw new HttpException(
                    400,
                    "Last-Event-ID or lastEventId must be the id of an event, such as 1790000000000-0, not \"%s\"."
                            .formatted(PrintableText.excerpt(seen)));
        }
        if (stopping) {
            throw new HttpException(503, "The node is stopping; use another node.");
        }
        if (clients.size() >= Limits.EVENT_READERS) {
            throw new HttpException(
                    503,
                    "This node already has %d event subscribers; use another node.".formatted(Limits.EVENT_READERS));
        }
        open(request, after);
    }

    private void open(RoutingContext request, Optional<EventId> after) {
        EventStream.Filter filter = new EventStream.Filter(
                Parameters.text(request, "indexer").orElse(""),
                Parameters.flag(request, "heartbeats"),
                TokenRule.known(request));
        EventStream client =
                new EventStream(request.request().connection(), request.response(), filter, this::gapEvent);
        SubscriberFeed feed = journal.isPresent()
                ? new JournalFeed(vertx, journal.get(), events, client)
                : new MemoryFeed(events, client);
        clients.put(client, feed);
        request.response().drainHandler(drained -> feed.send());
        feed.start(after);
        request.addEndHandler(ended -> {
            client.onDisconnect();
            clients.remove(client);
        });
    }

    private JsonObject gapEvent(EventStream.Gap reason) {
        return new JsonObject()
                .put("v", 1)
                .put("event", "gap")
                .putNull("indexer")
                .put("node", node)
                .put("at", events.now().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("reason", reason.name().toLowerCase(Locale.ROOT));
    }

    /** Schedules the delivery of an event on the HTTP verticle's context. May be called from any thread. */
    private void onEvent(EncodedEvent event, Context here) {
        if (event.isHeartbeat()) {
            here.runOnContext(hop -> clients.keySet().forEach(client -> client.heartbeat(event)));
        } else if (sendScheduled.compareAndSet(false, true)) {
            here.runOnContext(hop -> {
                sendScheduled.set(false);
                clients.values().forEach(SubscriberFeed::send);
            });
        }
    }
}
