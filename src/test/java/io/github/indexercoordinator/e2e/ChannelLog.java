package io.github.indexercoordinator.e2e;

import io.github.indexercoordinator.testing.RespConnection;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/** Collects the events that nodes publish on Redis, as a subscriber would. */
final class ChannelLog {
    /** The field added to each event, with the channel on which it was received. */
    static final String CHANNEL = "heardOn";

    private static final String CHANNELS = "*indexer:events:*";

    private ChannelLog() {}

    /**
     * Subscribes to all events, and returns once Redis has confirmed. The subscription lasts until the server stops.
     */
    static EventLog on(RespConnection connection) throws IOException {
        EventLog log = new EventLog();
        if (!(connection.command("PSUBSCRIBE", CHANNELS) instanceof List<?>)) {
            throw new IOException("Redis did not confirm the subscription");
        }
        Thread listener = new Thread(() -> listen(connection, log), "channel-log");
        listener.setDaemon(true);
        listener.start();
        return log;
    }

    private static void listen(RespConnection connection, EventLog log) {
        try {
            while (connection.read() instanceof List<?> message) {
                JsonObject event = new JsonObject(String.valueOf(message.get(3)));
                log.add(event.put(CHANNEL, message.get(2)));
            }
        } catch (IOException closed) {
            // The server has stopped, so no more events can arrive.
            return;
        }
    }
}
