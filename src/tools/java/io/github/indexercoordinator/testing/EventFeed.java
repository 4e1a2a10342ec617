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

/** Listens to the fleet's events as any subscriber would, and lets one thread wait for them. */
public final class EventFeed implements AutoCloseable {
    private static final String CHANNELS = "indexer:events:*";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final RespConnection connection;
    private final Consumer<JsonObject> teller;
    private final BlockingQueue<JsonObject> heard = new LinkedBlockingQueue<>();
    private final List<JsonObject> told = new ArrayList<>();

    /**
     * Returns once Redis has confirmed the subscription.
     *
     * @param teller gets each event, in their order, on the thread that waits for one
     */
    public EventFeed(RespConnection connection, Consumer<JsonObject> teller) throws IOException {
        this(connection, "", teller);
    }

    /** Listens to a fleet that has a {@code namespace}. */
    public EventFeed(RespConnection connection, String namespace, Consumer<JsonObject> teller) throws IOException {
        String channels = namespace + CHANNELS;
        this.connection = connection;
        this.teller = teller;
        if (!(connection.ask("PSUBSCRIBE", channels) instanceof List<?> confirmed) || !confirmed.contains(channels)) {
            throw new IOException("Redis did not confirm the subscription to " + channels);
        }
        Thread listener = new Thread(this::listen, "event-feed");
        listener.setDaemon(true);
        listener.start();
    }

    private void listen() {
        try {
            while (connection.read() instanceof List<?> message) {
                JsonObject event = new JsonObject(String.valueOf(message.get(3)));
                if (event.containsKey("event")) { // else somebody asks for a run's output
                    heard.add(event);
                }
            }
        } catch (IOException closed) {
            // The end of the demo; an earlier one shows as an event that does not come.
            return;
        }
    }

    /** The next event of one of these kinds, from any node; each is given once. All that come meanwhile are told. */
    @CanIgnoreReturnValue
    public JsonObject next(String... kinds) throws InterruptedException {
        Predicate<JsonObject> wanted = event -> List.of(kinds).contains(event.getString("event"));
        long end = System.nanoTime() + LIMIT.toNanos();
        @Nullable JsonObject found = earlier(wanted);
        while (found == null) {
            JsonObject event = heard.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (event == null) {
                throw new AssertionError(
                        "waited " + LIMIT.toSeconds() + " s for an event " + String.join(" or ", kinds));
            }
            teller.accept(event);
            told.add(event);
            found = earlier(wanted);
        }
        return found;
    }

    private @Nullable JsonObject earlier(Predicate<JsonObject> wanted) {
        for (Iterator<JsonObject> events = told.iterator(); events.hasNext(); ) {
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
