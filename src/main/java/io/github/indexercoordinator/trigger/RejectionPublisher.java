package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.event.CoordinatorEvent.TriggerRejected;
import io.github.indexercoordinator.event.EventPublisher;
import io.github.indexercoordinator.trigger.TriggerRejection.Cause;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;

/**
 * Publishes {@code trigger-rejected} events, at most ten per second for each cause, so that a flood of invalid messages
 * does not become a flood of events. A node has one. Thread-safe.
 */
public final class RejectionPublisher {
    static final int MAX_PER_WINDOW = 10;
    private static final Duration WINDOW = Duration.ofSeconds(1);

    private final EventPublisher events;
    private final InstantSource clock;
    private final Map<Cause, Window> windows = new EnumMap<>(Cause.class);

    /** The number of rejections with one cause since a point in time. */
    private record Window(Instant since, int count) {}

    public RejectionPublisher(EventPublisher events, InstantSource clock) {
        this.events = events;
        this.clock = clock;
    }

    /** Returns the event for a reply, and publishes it unless the rate limit is reached. */
    public TriggerRejected reject(TriggerRejection rejection, String source) {
        TriggerRejected event = event(rejection, source);
        if (isWithinLimit(rejection.cause(), event.at())) {
            events.publish(event, false);
        }
        return event;
    }

    /** Publishes the event unless the rate limit is reached. */
    void publish(TriggerRejection rejection, String source) {
        if (isWithinLimit(rejection.cause(), clock.instant())) {
            events.publish(event(rejection, source), false);
        }
    }

    private TriggerRejected event(TriggerRejection rejection, String source) {
        return new TriggerRejected(
                rejection.job(), clock.instant(), rejection.id(), source, rejection.error(), rejection.unknownJob());
    }

    private synchronized boolean isWithinLimit(Cause cause, Instant now) {
        Window before = windows.getOrDefault(cause, new Window(Instant.EPOCH, 0));
        // The absolute difference is used, so that setting the wall clock back does not suppress events for hours.
        boolean same = Duration.between(before.since, now).abs().compareTo(WINDOW) < 0;
        windows.put(cause, same ? new Window(before.since, before.count + 1) : new Window(now, 1));
        return !same || before.count < MAX_PER_WINDOW;
    }
}
