package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.RecentEvents.EncodedEvent;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one subscriber's server-sent events (WHATWG HTML, 9.2). Used on the HTTP verticle's context only. */
final class EventStream {
    private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);

    private final HttpConnection connection;
    private final HttpServerResponse response;
    private final Function<Gap, JsonObject> gapEvent;
    private final Filter filter;
    private Optional<EventId> lastFilteredOut = Optional.empty();
    private boolean over;

    /**
     * Selects what a subscriber receives.
     *
     * @param indexer the job whose events are sent; empty for all jobs
     * @param outputs whether the subscriber may see command output
     */
    record Filter(String indexer, boolean heartbeats, boolean outputs) {
        boolean fits(EncodedEvent event) {
            return indexer.isEmpty() || indexer.equals(event.indexer());
        }

        String data(EncodedEvent event) {
            boolean output = event.text().contains("\"outputTail\":\"");
            return outputs || !output
                    ? event.text()
                    : TokenRule.withoutOutput(new JsonObject(event.text())).encode();
        }
    }

    /** Why events may be missing from the stream. */
    enum Gap {
        /** The history may have lost the events, or no longer reaches back that far. */
        EXPIRED,
        /** The journal could not be read from Redis. */
        UNAVAILABLE
    }

    EventStream(
            HttpConnection connection, HttpServerResponse response, Filter filter, Function<Gap, JsonObject> gapEvent) {
        this.connection = connection;
        this.response = response;
        this.filter = filter;
        this.gapEvent = gapEvent;
    }

    /** Sends the headers, the reconnection delay, and optionally the id to resume from. */
    void open(Optional<EventId> position) {
        if (over) {
            return;
        }
        response.setChunked(true).putHeader("Content-Type", "text/event-stream");
        // Otherwise nginx holds events back until its buffer is full.
        response.putHeader("X-Accel-Buffering", "no");
        write("retry: 2000\n" + idLine(position) + "\n");
    }

    boolean writable() {
        return !over && response.headWritten() && !response.writeQueueFull();
    }

    void event(EventId id, EncodedEvent event) {
        lastFilteredOut = filter.fits(event) ? Optional.empty() : Optional.of(id);
        if (lastFilteredOut.isEmpty()) {
            write("id: " + id + "\ndata: " + filter.data(event) + "\n\n");
        }
    }

    void gap(Gap reason) {
        write("data: " + gapEvent.apply(reason).encode() + "\n\n");
    }

    /** Moves the subscriber's position without an event. */
    void advance(EventId position) {
        lastFilteredOut = Optional.empty();
        write(idLine(Optional.of(position)) + "\n");
    }

    private static String idLine(Optional<EventId> id) {
        return id.map(known -> "id: " + known + "\n").orElse("");
    }

    /** Sends a heartbeat event if the subscriber wants it. The event is dropped if the stream is not writable. */
    void heartbeat(EncodedEvent event) {
        if (filter.heartbeats() && filter.fits(event)) {
            writeIfWritable("data: " + event.text() + "\n\n");
        }
    }

    /** Sends a comment line, so that proxies do not close the connection as idle. */
    void keepAlive() {
        // Moves a subscriber with a filter past the events that it did not ask for.
        writeIfWritable(":\n" + idLine(lastFilteredOut) + "\n");
    }

    private void writeIfWritable(String frame) {
        if (writable()) {
            write(frame);
        }
    }

    private void write(String frame) {
        if (!over) {
            logFailure(response.write(frame));
        }
    }

    /** Ends the stream. If the stream is not writable, closes the connection instead of waiting for the client. */
    void end() {
        if (over) {
            return;
        }
        if (!writable()) {
            drop();
        } else {
            over = true;
            logFailure(response.end());
        }
    }

    void drop() {
        over = true;
        logFailure(connection.close());
    }

    /** Records that the client has disconnected. */
    void onDisconnect() {
        over = true;
    }

    private static void logFailure(Future<Void> sent) {
        sent.onFailure(gone -> LOG.debug("a subscriber of /api/events disconnected: {}", gone.getMessage()));
    }
}
