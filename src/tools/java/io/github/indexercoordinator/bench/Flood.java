package io.github.indexercoordinator.bench;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Floods a node with HTTP connections and Redis triggers, as a hostile user of its host and of its Redis could. Checks
 * whether the node still responds.
 */
final class Flood {
    private static final int CONNECTIONS = 400;
    private static final int TRIGGERS = 50_000;
    /**
     * The interval at which the connections are reopened. A node closes a connection that has not sent a complete
     * request within 10 s.
     */
    private static final long RENEW_MILLIS = 5_000;

    private static final int PROBE_TIMEOUT_MILLIS = 5_000;
    private static final int PROBE_INTERVAL_MILLIS = 100;
    private static final String WHOLE = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";
    private static final String UNFINISHED =
            "POST /api/triggers/%s HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4000\r\n\r\n{"
                    .formatted(ManyPart.indexer(0));

    private final int port;
    private final int redis;
    private final Path configuration;
    private final List<Socket> held = new ArrayList<>();
    private long opened;

    Flood(int port, int redis, Path configuration) {
        this.port = port;
        this.redis = redis;
        this.configuration = configuration;
    }

    /** Floods the node for this many seconds, and returns the results. All triggers are published at the start. */
    JsonObject during(int seconds) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        open();
        JsonObject result = new JsonObject().put("publishedMs", publish());
        try (CoordinatorProcess status =
                CoordinatorProcess.start(configuration.resolveSibling(""), "-c", configuration.toString(), "status")) {
            result.mergeIn(askUntil(end)).put("status", status.exitCode());
        }
        for (Socket socket : held) {
            socket.close();
        }
        return result;
    }

    /** Publishes all triggers, and returns the time that this took in milliseconds. */
    private long publish() throws IOException {
        StringBuilder commands = new StringBuilder();
        for (int i = 0; i < TRIGGERS; i++) {
            commands.append("PUBLISH indexer:trigger ")
                    .append(ManyPart.indexer(i % ManyPart.HELD))
                    .append("\r\n");
        }
        long begun = System.nanoTime();
        try (Socket publisher = new Socket(InetAddress.getLoopbackAddress(), redis);
                BufferedReader answers = new BufferedReader(
                        new InputStreamReader(publisher.getInputStream(), StandardCharsets.US_ASCII))) {
            publisher.getOutputStream().write(commands.toString().getBytes(StandardCharsets.US_ASCII));
            for (int i = 0; i < TRIGGERS; i++) {
                answers.readLine();
            }
        }
        return millisSince(begun);
    }

    /** Polls {@code /health/live} until the given {@code System.nanoTime()}, and keeps the flood's connections open. */
    private JsonObject askUntil(long end) throws Exception {
        long slowest = 0;
        int asked = 0;
        int unanswered = 0;
        while (System.nanoTime() < end) {
            if (millisSince(opened) > RENEW_MILLIS) {
                open();
            }
            long begun = System.nanoTime();
            unanswered += live() ? 0 : 1;
            asked++;
            slowest = Math.max(slowest, millisSince(begun));
            TimeUnit.MILLISECONDS.sleep(PROBE_INTERVAL_MILLIS);
        }
        return new JsonObject()
                .put("asked", asked)
                .put("unanswered", unanswered)
                .put("slowestMs", slowest);
    }

    private boolean live() {
        try {
            HttpURLConnection probe = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/health/live")
                    .toURL()
                    .openConnection();
            probe.setConnectTimeout(PROBE_TIMEOUT_MILLIS);
            probe.setReadTimeout(PROBE_TIMEOUT_MILLIS);
            probe.setRequestProperty("Connection", "close");
            return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Opens a new set of connections, and then closes the old ones. */
    private void open() throws IOException {
        opened = System.nanoTime();
        List<Socket> old = List.copyOf(held);
        held.clear();
        for (int i = 0; i < CONNECTIONS; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            held.add(socket);
            socket.getOutputStream().write((i % 2 == 0 ? WHOLE : UNFINISHED).getBytes(StandardCharsets.US_ASCII));
        }
        for (Socket socket : old) {
            socket.close();
        }
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
