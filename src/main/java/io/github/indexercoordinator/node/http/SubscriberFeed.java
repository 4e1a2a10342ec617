package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.event.EventId;
import java.util.Optional;

/** Supplies one subscriber's {@link EventStream} with events. Used on the HTTP verticle's context only. */
interface SubscriberFeed {
    /** Opens the stream. It continues after the given event or, without one, starts with the next new event. */
    void start(Optional<EventId> lastSeen);

    /** Sends the events that have arrived since the last call, as long as the stream is writable. */
    void send();
}
