package io.github.indexercoordinator.store.redis;

import io.github.indexercoordinator.event.CoordinatorEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Buffers the events that Redis has not accepted, in order. When full, it drops the oldest. Thread-safe. */
final class UnpublishedEvents {
    private static final int CAPACITY = 1_000;

    private final TreeMap<Long, CoordinatorEvent> events = new TreeMap<>();
    private final Consumer<CoordinatorEvent> onOverflow;
    private long lastNumber;
    private long dropped;

    /** @param number the sequence number, which is larger for later events */
    record Numbered(long number, CoordinatorEvent event) {}

    /**
     * Creates an empty buffer.
     *
     * @param onOverflow receives each event that is dropped because the buffer is full
     */
    UnpublishedEvents(Consumer<CoordinatorEvent> onOverflow) {
        this.onOverflow = onOverflow;
    }

    /** Assigns the next sequence number, without buffering the event. */
    synchronized Numbered number(CoordinatorEvent event) {
        return new Numbered(++lastNumber, event);
    }

    synchronized void add(Numbered entry) {
        events.put(entry.number(), entry.event());
        if (events.size() > CAPACITY) {
            onOverflow.accept(events.pollFirstEntry().getValue());
            dropped++;
        }
    }

    /** Buffers the event only if others are waiting, and returns whether it did. */
    synchronized boolean addIfBacklogged(Numbered entry) {
        if (events.isEmpty()) {
            return false;
        }
        add(entry);
        return true;
    }

    /** The oldest event, which stays in the buffer until it is {@link #remove removed}. */
    synchronized Optional<Numbered> oldest() {
        Map.Entry<Long, CoordinatorEvent> first = events.firstEntry();
        return first == null ? Optional.empty() : Optional.of(new Numbered(first.getKey(), first.getValue()));
    }

    synchronized void remove(Numbered entry) {
        events.remove(entry.number());
    }

    /** Removes and returns all events, the oldest first. */
    synchronized List<CoordinatorEvent> drain() {
        List<CoordinatorEvent> all = List.copyOf(events.values());
        events.clear();
        return all;
    }

    /** The number of events dropped since the previous call. */
    synchronized long dropped() {
        long since = dropped;
        dropped = 0;
        return since;
    }
}
