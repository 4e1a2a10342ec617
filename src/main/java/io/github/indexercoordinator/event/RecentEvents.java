package io.github.indexercoordinator.event;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.CoordinatorEvent.Heartbeat;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps up to 1,000 recent events of this node and the other nodes in memory, without heartbeats or duplicates.
 * Thread-safe.
 *
 * <p>Events are stored as text to bound their memory: any Redis client can publish them, and parsed JSON can be fifty
 * times as large.
 */
public final class RecentEvents implements EventPublisher {
    private static final Set<String> ONCE_PER_RUN = Set.of("lock-won", "released");
    private static final String LATE = ",\"late\":true}";

    private final EventJson json;
    private final InstantSource clock;
    private final NavigableMap<EventId, EncodedEvent> events = new TreeMap<>();
    private final Map<String, Boolean> isOwnByIdentity = new HashMap<>();
    private final Set<Consumer<EncodedEvent>> subscribers = new CopyOnWriteArraySet<>();
    /**
     * The ids of the events of {@link FrequentRuns}. When the buffer is full, these events are evicted first if they
     * fill more than a quarter of it.
     */
    private final NavigableSet<EventId> frequent = new TreeSet<>();

    private EventId last = EventId.NONE;
    private EventId newestEvicted = EventId.NONE;
    private int length;

    public RecentEvents(EventJson json, InstantSource clock) {
        this.json = json;
        this.clock = clock;
    }

    /**
     * An event as text.
     *
     * @param id its position; {@link EventId#NONE} for a heartbeat
     * @param indexer the job's name; empty if the event concerns no job
     * @param text its JSON
     * @param identity equal for all copies of one event
     */
    public record EncodedEvent(EventId id, String indexer, String text, String identity) {
        /** An event that has no id yet. */
        public static EncodedEvent of(JsonObject event) {
            String text = event.encode();
            String indexer = event.getValue("indexer") instanceof String name ? name : "";
            return new EncodedEvent(EventId.NONE, indexer, text, identity(event, () -> text));
        }

        private EncodedEvent at(EventId place) {
            return new EncodedEvent(place, indexer, text, identity);
        }

        public boolean isHeartbeat() {
            return id.equals(EventId.NONE);
        }

        /**
         * Returns a key that is the same for all copies of one event. It ignores the {@code late} field, which marks a
         * copy that was published after a Redis outage. A run has only one {@code lock-won} and one {@code released}
         * event, so their key is the event's name and the run's id, whichever node reported them.
         */
        static String identity(JsonObject event, Supplier<String> encoded) {
            String name = String.valueOf(event.getValue("event"));
            if (ONCE_PER_RUN.contains(name) && event.getValue("runId") instanceof String run) {
                return name + " " + run;
            }
            String text = encoded.get();
            return text.endsWith(LATE) ? text.substring(0, text.length() - LATE.length()) + "}" : text;
        }
    }

    @Override
    public void publish(CoordinatorEvent event, boolean publishedByStore) {
        EncodedEvent entry = EncodedEvent.of(json.write(event));
        if (event instanceof Heartbeat) {
            subscribers.forEach(subscriber -> subscriber.accept(entry));
        } else {
            add(entry, true);
        }
    }

    /** Adds an event that Redis delivered, unless it is already known. */
    public void addReceived(JsonObject event) {
        if (event.getValue("event") instanceof String && !isKnown(EncodedEvent.identity(event, event::encode))) {
            add(EncodedEvent.of(event), false);
        }
    }

    private synchronized boolean isKnown(String identity) {
        return isOwnByIdentity.containsKey(identity);
    }

    public List<EventEntry> oldestFirst() {
        return after(EventId.NONE, Limits.EVENTS).stream()
                .map(entry -> new EventEntry(entry.id(), new JsonObject(entry.text())))
                .toList();
    }

    /** The events after a position, oldest first. */
    public synchronized List<EncodedEvent> after(EventId position, int limit) {
        return events.tailMap(position, false).values().stream().limit(limit).toList();
    }

    /** Whether this instance issued the id and still holds every event after it. */
    public synchronized boolean continuesFrom(EventId position) {
        return (events.containsKey(position) && !hasGapAfter(position))
                || (position.equals(newestEvicted) && !position.equals(EventId.NONE));
    }

    /** Returns the current time of the clock from which event ids are derived. */
    public Instant now() {
        return clock.instant();
    }

    /** Whether an event after this position has been evicted. */
    public synchronized boolean hasGapAfter(EventId position) {
        return position.compareTo(newestEvicted) < 0;
    }

    /**
     * Returns the position from which to resume for a reader that last saw the given position. Evicted events are
     * skipped. If the position is absent, or is in the future because the clock was set back, the reader continues with
     * the next new event.
     */
    public synchronized EventId resumePosition(Optional<EventId> position) {
        return position.filter(id -> id.compareTo(last) < 0)
                .map(id -> id.compareTo(newestEvicted) < 0 ? newestEvicted : id)
                .orElse(last);
    }

    /**
     * Passes every new event to a subscriber, including this node's heartbeats.
     *
     * @param subscriber must not block, and may be called by several threads at once
     * @return cancels the subscription
     */
    public Runnable subscribe(Consumer<EncodedEvent> subscriber) {
        subscribers.add(subscriber);
        return () -> subscribers.remove(subscriber);
    }

    private void add(EncodedEvent entry, boolean own) {
        EncodedEvent placed;
        synchronized (this) {
            Boolean knownAsOwn = isOwnByIdentity.get(entry.identity());
            // Two of this node's events can be equal, such as simultaneous skips. Any other equal event is a duplicate.
            if (knownAsOwn != null && !(own && knownAsOwn)) {
                return;
            }
            isOwnByIdentity.put(entry.identity(), own);
            last = last.next(clock.millis());
            placed = entry.at(last);
            remember(placed);
        }
        subscribers.forEach(subscriber -> subscriber.accept(placed));
    }

    private void remember(EncodedEvent entry) {
        events.put(entry.id(), entry);
        length += entry.text().length();
        if (FrequentRuns.includes(entry.text())) {
            frequent.add(entry.id());
        }
        while (events.size() > Limits.EVENTS || length > Limits.EVENTS_CHARACTERS) {
            EventId evicted = frequent.size() > Limits.EVENTS / 4 ? frequent.first() : events.firstKey();
            EncodedEvent oldest = Objects.requireNonNull(events.remove(evicted));
            frequent.remove(evicted);
            length -= oldest.text().length();
            isOwnByIdentity.remove(oldest.identity());
            newestEvicted = hasGapAfter(evicted) ? newestEvicted : evicted;
        }
    }
}
