package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Subscribes to the fleet's events in Redis, and lets one thread wait for them. */
public final class EventFeed implements AutoCloseable {
    private static final String CHANNELS = "indexer:events:*";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final RespConnection connection;
    private final Consumer<JsonObject> listener;
    private final BlockingQueue<JsonObject> received = new LinkedBlockingQueue<>();
    private final List<JsonObject> unclaimed = new ArrayList<>();

    /**
     * Subscribes, and waits until Redis has confirmed the subscription.
     *
     * @param listener receives each event in order, on the thread that calls {@link #next}
     */
    public EventFeed(RespConnection connection, Consumer<JsonObject> listener) throws IOException {
        this(connection, "", listener);
    }

    /** Subscribes to the events of a fleet that has a {@code namespace}. */
    public EventFeed(RespConnection connection, String namespace, Consumer<JsonObject> listener) throws IOException {
        String channels = namespace + CHANNELS;
        this.connection = connection;
        this.listener = listener;
        if (!(connection.command("PSUBSCRIBE", channels) instanceof List<?> confirmed)
                || !confirmed.contains(channels)) {
            throw new IOException("Redis did not confirm the subscription to " + channels);
        }
        Thread reader = new Thread(this::listen, "event-feed");
        reader.setDaemon(true);
        reader.start();
    }

    private void listen() {
        try {
            while (connection.read() instanceof List<?> message) {
                JsonObject event = new JsonObject(String.valueOf(message.get(3)));
                if (event.containsKey("event")) { // Other messages are requests for a run's output.
                    received.add(event);
                }
            }
        } catch (IOException closed) {
            // Expected on close. If the connection fails earlier, next() times out.
            return;
        }
    }

    /**
     * Waits for the next event of one of these kinds, from any node. Each event is returned only once. Events of other
     * kinds are kept for later calls. Every event that is read is also passed to the listener.
     */
    @CanIgnoreReturnValue
    public JsonObject next(String... kinds) throws InterruptedException {
        Predicate<JsonObject> wanted = event -> List.of(kinds).contains(event.getString("event"));
        long end = System.nanoTime() + LIMIT.toNanos();
        @Nullable JsonObject found = earlier(wanted);
        while (found == null) {
            JsonObject event = received.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (event == null) {
                throw new AssertionError(
                        "waited " + LIMIT.toSeconds() + " s for an event " + String.join(" or ", kinds));
            }
            listener.accept(event);
            unclaimed.add(event);
            found = earlier(wanted);
        }
        return found;
    }

    private @Nullable JsonObject earlier(Predicate<JsonObject> wanted) {
        for (Iterator<JsonObject> events = unclaimed.iterator(); events.hasNext(); ) {
            JsonObject event = events.next();
            if (wanted.test(event)) {
                events.remove();
                return event;
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
