package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads {@code /api/events} as a browser's EventSource does, but does not reconnect. The connection stays open until
 * the node closes it.
 */
final class SseSubscriber {
    private final BufferedReader lines;
    private String lastId;

    /**
     * Subscribes to the node's events.
     *
     * @param lastId the id after which to resume, or empty for a new subscriber
     */
    SseSubscriber(int port, String lastId) throws IOException {
        this.lastId = lastId;
        URLConnection request =
                URI.create("http://127.0.0.1:" + port + "/api/events").toURL().openConnection();
        if (!lastId.isEmpty()) {
            request.setRequestProperty("Last-Event-ID", lastId);
        }
        lines = new BufferedReader(new InputStreamReader(request.getInputStream(), StandardCharsets.UTF_8));
        assertThat(frame()).isEmpty();
    }

    String lastId() {
        return lastId;
    }

    /** Reads the next events, and returns each as its name followed by its trigger id, store or reason. */
    List<String> names(int count) throws IOException {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            JsonObject event = next();
            String subject = event.getString("triggerId", event.getString("store", event.getString("reason")));
            names.add(event.getString("event") + " " + subject);
        }
        return names;
    }

    /** Reads events until all the expected ones have arrived, and returns every event read, as {@link #names} does. */
    List<String> namesUntil(String... expected) throws IOException {
        List<String> names = new ArrayList<>();
        while (!names.containsAll(List.of(expected))) {
            names.addAll(names(1));
        }
        return names;
    }

    JsonObject next() throws IOException {
        String data = frame();
        return data.isEmpty() ? next() : new JsonObject(data);
    }

    private String frame() throws IOException {
        String data = "";
        for (String line = lines.readLine(); !line.isEmpty(); line = lines.readLine()) {
            if (line.startsWith("id: ")) {
                lastId = line.substring("id: ".length());
            } else if (line.startsWith("data: ")) {
                data = line.substring("data: ".length());
            }
        }
        return data;
    }
}
