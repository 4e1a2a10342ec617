package io.github.indexercoordinator.testing;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A Chrome DevTools Protocol (https://chromedevtools.github.io/devtools-protocol/) client for one browser page. */
final class DevTools {
    // A screenshot arrives as a single message.
    private static final int MAX_MESSAGE_BYTES = 64 * 1024 * 1024;

    /**
     * Keeps the client reachable, because Vert.x closes a client and its connections once it has been garbage
     * collected.
     */
    @SuppressWarnings("UnusedVariable")
    private final WebSocketClient client;

    private final WebSocket socket;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, Promise<JsonObject>> pendingCommands = new ConcurrentHashMap<>();
    private final CopyOnWriteArrayList<Consumer<JsonObject>> listeners = new CopyOnWriteArrayList<>();

    private DevTools(WebSocketClient client, WebSocket socket) {
        this.client = client;
        this.socket = socket;
        socket.textMessageHandler(text -> onMessage(new JsonObject(text)));
    }

    /** Connects to a page's endpoint. */
    static DevTools connect(Vertx vertx, int port, String path) {
        WebSocketClientOptions options =
                new WebSocketClientOptions().setMaxFrameSize(MAX_MESSAGE_BYTES).setMaxMessageSize(MAX_MESSAGE_BYTES);
        WebSocketConnectOptions where =
                new WebSocketConnectOptions().setHost("127.0.0.1").setPort(port).setURI(path);
        WebSocketClient client = vertx.createWebSocketClient(options);
        // A busy browser may close the first connection.
        return new DevTools(client, Eventually.retryUntilSuccess(() -> Eventually.answer(client.connect(where))));
    }

    /** Registers a listener for every message that is not a response to a command. */
    void listen(Consumer<JsonObject> listener) {
        listeners.add(listener);
    }

    /**
     * Sends a command and returns its result.
     *
     * @throws AssertionError if the browser rejects the command
     */
    @CanIgnoreReturnValue
    JsonObject command(String method, JsonObject parameters) {
        long id = ids.incrementAndGet();
        Promise<JsonObject> answer = Promise.promise();
        pendingCommands.put(id, answer);
        Eventually.answer(socket.writeTextMessage(new JsonObject()
                        .put("id", id)
                        .put("method", method)
                        .put("params", parameters)
                        .encode())
                .map(true));
        JsonObject response = Eventually.answer(answer.future());
        if (response.containsKey("error")) {
            throw new AssertionError(method + " was refused: " + response.getValue("error"));
        }
        return response.getJsonObject("result");
    }

    @CanIgnoreReturnValue
    JsonObject command(String method) {
        return command(method, new JsonObject());
    }

    private void onMessage(JsonObject message) {
        Promise<JsonObject> answer =
                message.getValue("id") == null ? null : pendingCommands.remove(message.getLong("id"));
        if (answer == null) {
            listeners.forEach(listener -> listener.accept(message));
        } else {
            answer.complete(message);
        }
    }
}
