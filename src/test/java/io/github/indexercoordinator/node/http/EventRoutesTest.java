package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class EventRoutesTest {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final EventJson JSON = new EventJson("web1");

    private final List<Socket> sockets = new ArrayList<>();
    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        node = new TestNode(vertx);
        http = node.start();
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void streamHasLocalAndRemoteEventsWithIdsButNoHeartbeats() throws IOException {
        Reader reader = read("/api/events");
        JsonObject elsewhere = new EventJson("web2").write(SampleEvents.skipped());

        node.recent.publish(SampleEvents.heartbeat(), false);
        node.recent.publish(SampleEvents.won(), true);
        node.recent.addReceived(elsewhere);

        String first = reader.line("id: ");
        assertEquals("data: " + JSON.write(SampleEvents.won()).encode(), reader.line("data: "));
        assertTrue(reader.line("id: ").compareTo(first) > 0);
        assertEquals("data: " + elsewhere.encode(), reader.line("data: "));
    }

    @Test
    void heartbeatsAreStreamedOnRequest() throws IOException {
        Reader reader = read("/api/events?heartbeats=true");

        node.recent.publish(SampleEvents.heartbeat(), false);

        assertTrue(reader.line("data: ").contains("\"heartbeat\""));
    }

    @Test
    void lastEventIdReplaysMissedEvents() throws IOException {
        node.recent.publish(SampleEvents.won(), true);
        node.recent.publish(SampleEvents.released(), true);
        String seen = node.recent.oldestFirst().get(0).id().toString();

        Reader reader = read("/api/events", "Last-Event-ID: " + seen);

        assertTrue(reader.line("data: ").contains("\"released\""));
    }

    @Test
    void lastEventIdParameterResumesTheStreamUnlessTheHeaderIsSet() throws IOException {
        node.recent.publish(SampleEvents.storeUp(), false);
        node.recent.publish(SampleEvents.won(), true);
        node.recent.publish(SampleEvents.released(), true);
        String path =
                "/api/events?lastEventId=" + node.recent.oldestFirst().get(0).id();
        String header = "Last-Event-ID: " + node.recent.oldestFirst().get(1).id();

        assertThat(read(path).line("data: ")).contains("\"lock-won\"");
        assertThat(read(path, header).line("data: ")).contains("\"released\"");
    }

    @Test
    void malformedLastEventIdParameterIsRefused() throws IOException {
        assertThat(http.get("/api/events?lastEventId=yesterday").status()).isEqualTo(400);
    }

    @Test
    void outputTailIsStreamedOnlyWithTheToken() throws IOException {
        Reader anonymous = read("/api/events");
        Reader trusted = read("/api/events", "Authorization: Bearer " + TestNode.TOKEN);

        node.recent.addReceived(new JsonObject().put("event", "released").put("outputTail", "s3cret"));

        assertEquals("data: {\"event\":\"released\",\"outputTail\":null}", anonymous.line("data: "));
        assertEquals("data: {\"event\":\"released\",\"outputTail\":\"s3cret\"}", trusted.line("data: "));
    }

    @Test
    void malformedLastEventIdHeaderIsRefused() throws IOException {
        assertEquals(400, http.get("/api/events", "Last-Event-ID: yesterday").status());
    }

    @Test
    void eventStreamCanBeFilteredByJob() throws IOException {
        Reader reader = read("/api/events?indexer=price");

        node.recent.publish(SampleEvents.storeUp(), false);
        node.recent.publish(SampleEvents.won(), true);

        assertTrue(reader.line("data: ").contains("\"lock-won\""));
    }

    @Test
    void subscriberBeyondTheLimitIsRefused() throws IOException {
        for (int i = 0; i < Limits.EVENT_READERS; i++) {
            read("/api/events");
        }

        RawHttp.Answer answer = http.get("/api/events");

        assertEquals(503, answer.status());
        assertTrue(answer.body().contains("100 event subscribers"), answer.body());
    }

    @Test
    @Tag("gate")
    void subscriberThatDoesNotReadIsDropped() throws IOException {
        Reader reader = read("/api/events");
        int published = 40_000;
        // The kernel may be configured with a receive buffer large enough for all the events.
        sockets.get(0).setReceiveBufferSize(16 * 1024);

        for (int i = 0; i < published; i++) {
            node.recent.publish(SampleEvents.won(), true);
        }

        assertTrue(reader.countUntilEnd("data: ") < published);
    }

    @Test
    void stoppingTheNodeEndsTheEventStreamCleanly() throws Exception {
        Reader reader = read("/api/events");

        node.stop();

        assertEquals("0", reader.line("0"));
        assertEquals("", reader.lines.readLine());
        assertNull(reader.lines.readLine());
    }

    @CanIgnoreReturnValue
    private Reader read(String path, String... headers) throws IOException {
        Socket socket = http.connect();
        sockets.add(socket);
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + more + "\r\n")
                        .getBytes(StandardCharsets.UTF_8));
        Reader reader = new Reader(
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)),
                System.nanoTime() + TIMEOUT_NANOS);
        reader.line("retry: ");
        return reader;
    }

    private record Reader(BufferedReader lines, long end) {
        /**
         * Reads a line, and fails after the deadline. The server's keep-alive lines would otherwise keep a test waiting
         * forever.
         */
        private @Nullable String next() throws IOException {
            @Nullable String line = lines.readLine();
            assertTrue(System.nanoTime() < end, "nothing but signs of life came");
            return line;
        }

        @CanIgnoreReturnValue
        String line(String beginning) throws IOException {
            @Nullable String line = next();
            while (line != null && !line.startsWith(beginning)) {
                line = next();
            }
            assertTrue(line != null, "the stream ended before a line " + beginning);
            return Objects.requireNonNull(line);
        }

        int countUntilEnd(String beginning) throws IOException {
            int count = 0;
            try {
                for (String line = next(); line != null; line = next()) {
                    count += line.startsWith(beginning) ? 1 : 0;
                }
            } catch (SocketException reset) {
                return count;
            }
            return count;
        }
    }
}
