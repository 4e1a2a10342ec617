package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventEntry;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJournal;
import io.github.indexercoordinator.event.EventJournal.Batch;
import io.github.indexercoordinator.event.RecentEvents;
import io.github.indexercoordinator.event.RecentEvents.EncodedEvent;
import io.github.indexercoordinator.node.http.EventStream.Gap;
import io.vertx.core.AsyncResult;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Feeds a subscriber from the shared {@link EventJournal}, so that it can resume on any node.
 *
 * <p>The events in this node's memory normally only signal that the journal has grown. An event that does not appear in
 * the journal, because Redis is down or full, is sent from memory without advancing the subscriber's position.
 */
final class JournalFeed implements SubscriberFeed {
    /** How long an event may take to appear in the journal. */
    private static final Duration JOURNAL_DELAY = Duration.ofMillis(500);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final EventJournal journal;
    private final RecentEvents memory;
    private final EventStream stream;
    private final SentEvents sentFromJournal = new SentEvents();
    private final SentEvents sentFromMemory = new SentEvents();
    private EventId position;
    private EventId memoryPosition;
    private int memoryEventsAtPosition;
    private boolean busy = true;
    private boolean retryPlanned;
    private Optional<Instant> reportedLoss = Optional.empty();

    JournalFeed(Vertx vertx, EventJournal journal, RecentEvents memory, EventStream stream) {
        this.vertx = vertx;
        this.journal = journal;
        this.memory = memory;
        this.stream = stream;
        position = new EventId(memory.now().toEpochMilli(), 0);
        memoryPosition = memory.resumePosition(Optional.empty());
    }

    @Override
    public void start(Optional<EventId> lastSeen) {
        journal.readAfter(lastSeen).onComplete(read -> {
            position = lastSeen.orElse(read.succeeded() ? read.result().end() : position);
            if (lastSeen.isEmpty() || read.failed()) {
                // Set before the stream opens, because the subscriber expects every event that other threads add from
                // then on.
                memoryPosition = memory.resumePosition(lastSeen);
            }
            // A subscriber that loses its connection before the first event also needs an id to resume from.
            stream.open(lastSeen.isEmpty() ? Optional.of(position) : Optional.empty());
            if (read.failed() && lastSeen.isPresent()) {
                stream.gap(Gap.UNAVAILABLE);
            }
            deliver(read, 0);
            send();
        });
    }

    @Override
    public void send() {
        if (!busy && stream.writable()) {
            busy = true;
            long overdueBefore = memory.now().minus(JOURNAL_DELAY).toEpochMilli();
            journal.readAfter(Optional.of(position)).onComplete(read -> deliver(read, overdueBefore));
        }
    }

    private void deliver(AsyncResult<Batch> read, long overdueBefore) {
        if (read.succeeded()) {
            sendFromJournal(read.result());
        } else if (memory.hasGapAfter(memoryPosition)) {
            stream.gap(Gap.UNAVAILABLE);
        }
        if (read.failed() && !retryPlanned) {
            // No event announces that the journal can be read again.
            retryPlanned = true;
            vertx.setTimer(RETRY_DELAY.toMillis(), due -> {
                retryPlanned = false;
                send();
            });
        }
        if (read.succeeded() && read.result().hasMore()) {
            readAgain();
        } else if (sendFromMemory(read.failed() ? Long.MAX_VALUE : overdueBefore)) {
            busy = false;
        } else {
            vertx.setTimer(POLL_INTERVAL.toMillis(), due -> readAgain());
        }
    }

    private void readAgain() {
        busy = false;
        send();
    }

    private void sendFromJournal(Batch batch) {
        // Each batch of a long replay reports the same loss.
        if (batch.hasGap() && !batch.lostUntil().equals(reportedLoss)) {
            reportedLoss = batch.lostUntil();
            stream.gap(Gap.EXPIRED);
        }
        for (EventEntry entry : batch.events()) {
            EncodedEvent event = EncodedEvent.of(entry.json());
            sentFromJournal.add(event);
            if (!sentFromMemory.contains(event)) {
                stream.event(entry.id(), event);
            }
        }
        if (batch.hasGap() && !batch.hasMore()) {
            // Otherwise a subscriber that reconnects before the next event would receive the same gap again.
            stream.advance(batch.end());
        }
        if (!position.equals(batch.end())) {
            position = batch.end();
            memoryEventsAtPosition = 0;
        }
    }

    /** Sends the overdue events that the journal lacks, and returns whether no event is left waiting. */
    private boolean sendFromMemory(long overdueBefore) {
        for (EncodedEvent event : memory.after(memoryPosition, Limits.EVENTS)) {
            if (!sentFromJournal.contains(event)) {
                if (event.id().epochMillis() >= overdueBefore || !stream.writable()) {
                    return false;
                }
                sentFromMemory.add(event);
                stream.event(nextIdAtPosition(), event);
            }
            memoryPosition = event.id();
        }
        return true;
    }

    private EventId nextIdAtPosition() {
        memoryEventsAtPosition++;
        long used = position.sequence() % EventJournal.IDS_PER_POSITION;
        long next = (used + memoryEventsAtPosition) % EventJournal.IDS_PER_POSITION;
        return new EventId(position.epochMillis(), position.sequence() - used + next);
    }

    /**
     * Digests of the most recently sent events. The set holds more events than the node keeps in memory, so that every
     * sent event that is still in memory is recognized.
     */
    private static final class SentEvents {
        private final Set<Long> digests = new LinkedHashSet<>();

        void add(EncodedEvent event) {
            digests.add(digest(event));
            if (digests.size() > 2 * Limits.EVENTS) {
                digests.remove(digests.iterator().next());
            }
        }

        boolean contains(EncodedEvent event) {
            return !digests.isEmpty() && digests.contains(digest(event));
        }

        private static long digest(EncodedEvent event) {
            return UUID.nameUUIDFromBytes(event.identity().getBytes(StandardCharsets.UTF_8))
                    .getLeastSignificantBits();
        }
    }
}
