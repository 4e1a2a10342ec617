package io.github.indexercoordinator.event;

import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The stored events of the whole fleet in one order, with ids that are the same on every node. A subscriber can
 * therefore resume on a different node.
 */
@FunctionalInterface
public interface EventJournal {
    /**
     * The number of consecutive ids that denote one position in the journal. The journal issues only the first of them.
     * A caller may use the others to number additional events that are not in the journal.
     */
    int IDS_PER_POSITION = 1_000;

    /**
     * Reads the next events, oldest first. Fails if the journal is unreachable.
     *
     * @param position an event's id or a {@link Batch#end}; empty to get only the current position
     */
    Future<Batch> readAfter(Optional<EventId> position);

    /**
     * The result of a read.
     *
     * @param lostUntil if events after the requested position may be missing, the latest time of such an event
     * @param end the position for the next read
     * @param hasMore whether newer events exist already
     */
    record Batch(Optional<Instant> lostUntil, List<EventEntry> events, EventId end, boolean hasMore) {
        /** Whether events after the requested position may be missing. */
        public boolean hasGap() {
            return lostUntil.isPresent();
        }
    }
}
