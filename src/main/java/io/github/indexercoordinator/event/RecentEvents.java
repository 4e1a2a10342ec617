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
 * Remembers the last 1,000 events, without heartbeats: those of this node, and those it hears of others, each once even if it
 * hears its own. Kept as text, for anybody may publish events, and as objects they take up to fifty times as much memory. May be called
 * from any thread.
 */
public final class RecentEvents implements EventPublisher {
    private static final Set<String> ONCE_PER_RUN = Set.of("lock-won", "released");
    private static final String LATE = ",\"late\":true}";

    private final EventJson json;
    private final InstantSource clock;
    private final NavigableMap<EventId, Told> events = new TreeMap<>();
    private final Map<String, Boolean> toldHere = new HashMap<>();
    private final Set<Consumer<Told>> followers = new CopyOnWriteArraySet<>();
    /** Once the memory is full, frequent runs may use only a quarter of it. */
    private final NavigableSet<EventId> frequent = new TreeSet<>();

    private EventId last = EventId.NONE;
    private EventId forgotten = EventId.NONE;
    private int length;

    public RecentEvents(EventJson json, InstantSource clock) {
        this.json = json;
        this.clock = clock;
    }

    /**
     * An event as readers get it.
     *
     * @param id its place; {@link EventId#NONE} for heartbeats, which are not remembered
     * @param indexer that it is about; empty: none
     * @param text its JSON
     * @param identity what it has in common with itself told again
     */
    public record Told(EventId id, String indexer, String text, String identity) {
        /** An event that has no id yet. */
        public static Told of(JsonObject event) {
            String text = event.encode();
            String indexer = event.getValue("indexer") instanceof String name ? name : "";
            return new Told(EventId.NONE, indexer, text, identity(event, () -> text));
        }

        private Told at(EventId place) {
            return new Told(place, indexer, text, identity);
        }

        public boolean heartbeat() {
            return id.equals(EventId.NONE);
        }

        /** Whether it came late makes it no other event. A run begins and ends once, whoever has worded that, and when. */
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
    public void publish(CoordinatorEvent event, boolean announced) {
        Told told = Told.of(json.write(event));
        if (event instanceof Heartbeat) {
            followers.forEach(follower -> follower.accept(told));
        } else {
            take(told, true);
        }
    }

    /** Takes in what was heard over Redis; what this node has told itself, or has heard before, is passed over. */
    public void heard(JsonObject event) {
        if (event.getValue("event") instanceof String) {
            take(Told.of(event), false);
        }
    }

    /** What is remembered, the oldest first. */
    public List<LiveEvent> oldestFirst() {
        return after(EventId.NONE, Limits.EVENTS).stream()
                .map(told -> new LiveEvent(told.id(), new JsonObject(told.text())))
                .toList();
    }

    /** What came after an event, the oldest first, at most so many. */
    public synchronized List<Told> after(EventId seen, int most) {
        return events.tailMap(seen, false).values().stream().limit(most).toList();
    }

    /** Whether this process issued the id and still remembers every event after it. */
    public synchronized boolean continuesFrom(EventId seen) {
        return (events.containsKey(seen) && !forgotten(seen)) || (seen.equals(forgotten) && !seen.equals(EventId.NONE));
    }

    /** The time by the clock that numbers the events. */
    public Instant now() {
        return clock.instant();
    }

    /** Whether something that came after an event is remembered no longer. */
    public synchronized boolean forgotten(EventId seen) {
        return seen.compareTo(forgotten) < 0;
    }

    /**
     * Where somebody goes on who has seen an event, or nothing yet; what is remembered no longer is passed over. After the clock was set back one
     * may have seen what is yet to come.
     */
    public synchronized EventId place(Optional<EventId> seen) {
        return seen.filter(id -> id.compareTo(last) < 0)
                .map(id -> id.compareTo(forgotten) < 0 ? forgotten : id)
                .orElse(last);
    }

    /**
     * Tells of every further event.
     *
     * @param follower may be called on any thread, and by several; must return at once
     * @return ends it
     */
    public Runnable follow(Consumer<Told> follower) {
        followers.add(follower);
        return () -> followers.remove(follower);
    }

    private void take(Told told, boolean own) {
        Told placed;
        synchronized (this) {
            Boolean knownAsOwn = toldHere.get(told.identity());
            // Two events of this node can be alike, as skips of one moment are; of what is heard, an equal one is the
            // same.
            if (knownAsOwn != null && !(own && knownAsOwn)) {
                return;
            }
            toldHere.put(told.identity(), own);
            last = last.next(clock.millis());
            placed = told.at(last);
            remember(placed);
        }
        followers.forEach(follower -> follower.accept(placed));
    }

    private void remember(Told told) {
        events.put(told.id(), told);
        length += told.text().length();
        if (FrequentRuns.includes(told.text())) {
            frequent.add(told.id());
        }
        while (events.size() > Limits.EVENTS || length > Limits.EVENTS_CHARACTERS) {
            EventId evicted = frequent.size() > Limits.EVENTS / 4 ? frequent.first() : events.firstKey();
            Told oldest = Objects.requireNonNull(events.remove(evicted));
            frequent.remove(evicted);
            length -= oldest.text().length();
            toldHere.remove(oldest.identity());
            forgotten = forgotten(evicted) ? forgotten : evicted;
        }
    }
}
