package io.github.indexercoordinator.node.http;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.config.Configuration.HttpSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.TestKeys;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@ExtendWith(VertxExtension.class)
class AccessTest {
    private Vertx vertx;

    @BeforeEach
    void remember(Vertx vertx) {
        this.vertx = vertx;
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 200",
        "127.0.0.1:8085, 200",
        "10.1.2.3, 200",
        "[::1]:8085, 200",
        "localhost:1, 200",
        "LOCALHOST, 200",
        "evil.example, 421",
        "127.0.0.1.evil.example, 421",
        "localhost.evil.example, 421",
        "127.1, 421",
        "2130706433, 421"
    })
    @Tag("gate")
    void hostHeaderMustBeAnIpAddressOrTheNodesOwnName(String host, int status) throws Exception {
        String request = "GET /health/live HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n".formatted(host);

        assertEquals(status, new TestNode(vertx).start().exchange(request).status());
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, /api/indexers, Bearer a-token-for-tests, 200",
        "127.0.0.1, /api/indexers, Bearer wrong, 421",
        "127.0.0.1, /api/indexers, '', 421",
        "0.0.0.0, /api/indexers, Bearer a-token-for-tests, 200",
        "0.0.0.0, /api/indexers, Bearer wrong, 401",
        "0.0.0.0, /api/indexers, '', 401",
        "0.0.0.0, /health/ready, Bearer a-token-for-tests, 200",
        "0.0.0.0, /health/ready, Bearer wrong, 421",
        "0.0.0.0, /health/ready, '', 421",
        "0.0.0.0, /metrics, '', 421",
        "0.0.0.0, /, '', 421"
    })
    void serviceNameRequiresTheToken(String listensOn, String path, String authorization, int status) throws Exception {
        RawHttp http = new TestNode(vertx).start(listensOn, Duration.ofSeconds(10));

        assertThat(getByServiceName(http, path, authorization).status()).isEqualTo(status);
    }

    @Test
    @Tag("gate")
    void commandCanProveTheTokenUnderAServiceName() throws Exception {
        RawHttp http = new TestNode(vertx).start("0.0.0.0", Duration.ofSeconds(10));
        String refusal = getByServiceName(http, "/api/indexers", "").text();
        String challenge = refusal.substring(refusal.indexOf(TokenProof.SCHEME))
                .lines()
                .findFirst()
                .orElseThrow();

        String proof = TokenProof.answer(new Secret(TestNode.TOKEN), challenge, "GET /api/indexers");

        assertThat(getByServiceName(http, "/api/indexers", proof).status()).isEqualTo(200);
    }

    private static RawHttp.Answer getByServiceName(RawHttp http, String path, String authorization) throws Exception {
        return http.exchange(
                "GET %s HTTP/1.1\r\nHost: jobs.shop.svc:8085\r\nAuthorization: %s\r\nConnection: close\r\n\r\n"
                        .formatted(path, authorization));
    }

    @ParameterizedTest
    @CsvSource({
        "/health/live, 200",
        "/health/ready?from=lb, 200",
        "/api/indexers, 400",
        "/metrics, 400",
        "/, 400",
        "/health/live/../../api/indexers, 400"
    })
    void onlyHealthChecksNeedNoHost(String path, int status) throws Exception {
        RawHttp http = new TestNode(vertx).start();

        for (String version : List.of("1.0", "1.1")) {
            String request = "GET %s HTTP/%s\r\nConnection: close\r\n\r\n".formatted(path, version);
            assertThat(http.exchange(request).status()).as(version).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @CsvSource({"/health/live, 200", "/health/ready, 503"})
    void headRequestReturnsTheHealthStatusWithoutABody(String path, int status) throws Exception {
        TestNode node = new TestNode(vertx);
        node.missing = List.of("no lock store responds");

        RawHttp.Answer answer = node.start().exchange("HEAD " + path + " HTTP/1.0\r\n\r\n");

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/health/live, 200", "/health/ready, 503"})
    void haproxysDefaultOptionsCheckReturnsTheHealthStatus(String path, int status) throws Exception {
        TestNode node = new TestNode(vertx);
        node.missing = List.of("no lock store responds");

        RawHttp.Answer answer = node.start().exchange("OPTIONS " + path + " HTTP/1.0\r\n\r\n");

        assertThat(answer.status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "http://{host}, 200",
        "https://{host}, 200",
        "http://evil.example, 403",
        "http://{host}.evil.example, 403",
        "http://127.0.0.1, 403",
        "null, 403"
    })
    void requestFromAnotherOriginIsForbidden(String origin, int status) throws Exception {
        String request = "GET /api/indexers HTTP/1.1\r\nHost: 127.0.0.1:8085\r\nOrigin: %s\r\nConnection: close\r\n\r\n"
                .formatted(origin.replace("{host}", "127.0.0.1:8085"));

        assertEquals(status, new TestNode(vertx).start().exchange(request).status());
    }

    @ParameterizedTest
    @CsvSource({
        "/api/indexers, '', 401",
        "/api/indexers, Bearer wrong, 401",
        "/api/indexers, Basic a-token-for-tests, 401",
        "/api/indexers, Bearer, 401",
        "/api/indexers, Bearer a-token-for-tests, 200",
        "/api/indexers, bearer  a-token-for-tests, 200",
        "/api/nothing, '', 401",
        "/health/live, '', 200",
        "/health/ready, '', 200"
    })
    void apiNeedsTheTokenWhenListeningBeyondLoopback(String path, String authorization, int status) throws Exception {
        RawHttp everywhere = new TestNode(vertx).start("0.0.0.0", Duration.ofSeconds(10));

        assertEquals(
                status, everywhere.get(path, "Authorization: " + authorization).status());
    }

    /** Includes {@code ::1} only if the host has it, because many containers have no IPv6. */
    static List<String> loopbackHosts() throws IOException {
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1", "127.0.0.2", "localhost"));
        if (NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null) {
            hosts.add("::1");
        }
        return hosts;
    }

    @ParameterizedTest
    @MethodSource("loopbackHosts")
    void loopbackNeedsNoToken(String host) throws Exception {
        RawHttp local = new TestNode(vertx).start(host, Duration.ofSeconds(10));

        assertEquals(
                200, local.at(InetAddress.getByName(host)).get("/api/indexers").status());
    }

    @Test
    void unknownPathMalformedPathAndWrongMethodAreClientErrors() throws Exception {
        RawHttp http = new TestNode(vertx).start();

        assertEquals(404, http.get("/nothing").status());
        assertEquals(400, http.get("/api/indexers/%zz").status());
        RawHttp.Answer wrongMethod = http.get("/api/triggers/stock");
        assertEquals(405, wrongMethod.status());
        assertTrue(wrongMethod.hasHeader("content-type: application/problem+json"), wrongMethod.text());
        assertTrue(wrongMethod.hasHeader("allow: post"), wrongMethod.text());
    }

    @Test
    void responseHeadersForbidSniffingCachingAndFraming() throws Exception {
        RawHttp.Answer answer = new TestNode(vertx).start().get("/health/live");

        assertTrue(answer.hasHeader("x-content-type-options: nosniff"));
        assertTrue(answer.hasHeader("cache-control: no-store"));
        assertTrue(answer.hasHeader("frame-ancestors 'none'"));
    }

    @Test
    void incompleteRequestHeadersTimeOutAndCloseTheConnection() throws Exception {
        RawHttp impatient = new TestNode(vertx).start("127.0.0.1", Duration.ofMillis(300));

        assertEquals(
                "",
                impatient.exchange("GET /health/live HTTP/1.1\r\nHost: 127.0").text());
    }

    @Test
    void incompleteRequestBodyTimesOutWith408() throws Exception {
        RawHttp impatient = new TestNode(vertx).start("127.0.0.1", Duration.ofMillis(300));

        RawHttp.Answer answer = impatient.exchange(
                "POST /api/triggers/stock HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 100\r\n\r\n{");

        assertEquals(408, answer.status());
    }

    @Test
    void keepAliveConnectionServesSeveralRequestsAndClosesWhenIdle() throws Exception {
        RawHttp impatient = new TestNode(vertx).start("127.0.0.1", Duration.ofMillis(300));
        String request = "GET /health/live HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";

        String answers = impatient.exchange(request + request).text();

        assertEquals(2, answers.split("HTTP/1.1 200", -1).length - 1, answers);
    }

    @Test
    void anIdleConnectionDoesNotKeepANodeFromStopping() throws Exception {
        TestNode node = new TestNode(vertx);
        RawHttp http = node.start();

        try (Socket idle = http.connect()) {
            node.stop();

            assertEquals(-1, idle.getInputStream().read());
        }
    }

    @Test
    @Tag("gate")
    void idleKeepAliveConnectionsDoNotBlockNewClients() throws Exception {
        RawHttp http = new TestNode(vertx).start("127.0.0.1", Duration.ofMinutes(1));
        byte[] request = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        List<Socket> answered = new ArrayList<>();
        try {
            for (int i = 0; i < Limits.CONNECTIONS; i++) {
                Socket socket = http.connect();
                answered.add(socket);
                socket.getOutputStream().write(request);
                assertEquals('H', socket.getInputStream().read());
            }
            assertEquals(200, http.get("/health/live").status());
        } finally {
            for (Socket socket : answered) {
                socket.close();
            }
        }
    }

    @Test
    void otherTasksRunBetweenPipelinedRequests() throws Exception {
        List<String> order = new CopyOnWriteArrayList<>();
        RawHttp http = serve(request -> {
            order.add("request");
            vertx.runOnContext(turn -> order.add("another"));
            request.end();
        });
        String request = "GET / HTTP/1.1\r\nHost: localhost\r\n";

        RawHttp.Answer both = http.exchange(request + "\r\n" + request + "Connection: close\r\n\r\n");

        assertEquals(200, both.status());
        assertEquals(
                List.of("request", "another", "request"), List.copyOf(order).subList(0, 3));
    }

    @Test
    void connectionIsClosedWhenUnreadResponsesExceedTheLimit() throws Exception {
        Buffer mebibyte = Buffer.buffer(new byte[1 << 20]);
        RawHttp http = serve(request -> request.end(mebibyte));
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i <= Limits.UNREAD_BYTES >> 20; i++) {
                Socket socket = http.connect();
                silent.add(socket);
                socket.getOutputStream()
                        .write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertEquals('H', socket.getInputStream().read());
            }
            assertTrue(silent.get(0).getInputStream().readAllBytes().length > 0, "it was closed");
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    /** Starts a server that answers every request with the given handler. */
    private RawHttp serve(Handler<RoutingContext> answer) throws Exception {
        HttpVerticle server = new HttpVerticle(
                new HttpSettings("127.0.0.1", 0, Secret.NONE, ""),
                new Secret("x"),
                TestKeys.inMemory(),
                Duration.ofMinutes(1),
                List.of(router -> router.route().handler(answer)));
        vertx.deployVerticle(server).await(10, SECONDS);
        return new RawHttp(server.port());
    }

    @Test
    void clientThatDisconnectsDuringARequestLogsNoError() throws Exception {
        Promise<Void> gone = Promise.promise();
        HttpVerticle server = new HttpVerticle(
                new HttpSettings("127.0.0.1", 0, Secret.NONE, ""),
                new Secret("x"),
                TestKeys.inMemory(),
                Duration.ofSeconds(10),
                List.of(
                        router -> router.route().handler(request -> {
                            request.addEndHandler(gone::handle);
                            request.next();
                        }),
                        router -> router.route().handler(BodyHandler.create(false))));
        String deployment = vertx.deployVerticle(server).await(10, SECONDS);
        try (LogCapture router = new LogCapture(RoutingContext.class);
                LogCapture ours = new LogCapture(ErrorResponses.class)) {
            try (Socket client = new RawHttp(server.port()).connect()) {
                String unfinished = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{";
                client.getOutputStream().write(unfinished.getBytes(StandardCharsets.US_ASCII));
            }
            assertThrows(HttpClosedException.class, () -> gone.future().await(10, SECONDS));
            vertx.undeploy(deployment).await(10, SECONDS);
            assertEquals(List.of(), router.messages(Level.ERROR));
            assertEquals(List.of(), ours.messages(Level.ERROR));
        }
    }

    @Test
    void errorNamesTheHttpAddressThatIsInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HttpSettings settings = new HttpSettings("127.0.0.1", taken.getLocalPort(), Secret.NONE, "");
            HttpVerticle late =
                    new HttpVerticle(settings, new Secret("x"), TestKeys.inMemory(), Duration.ofSeconds(1), List.of());

            Exception failure = assertThrows(
                    IOException.class, () -> vertx.deployVerticle(late).await(10, SECONDS));

            assertTrue(String.valueOf(failure.getMessage()).contains("127.0.0.1:" + taken.getLocalPort()));
        }
    }

    @Test
    void oldestUnfinishedConnectionIsClosedAtTheConnectionLimit() throws Exception {
        RawHttp http = new TestNode(vertx).start("127.0.0.1", Duration.ofMinutes(1));
        List<Socket> unfinished = new ArrayList<>();
        try {
            for (int i = 0; i < Limits.CONNECTIONS + 5; i++) {
                unfinished.add(http.connect());
            }
            assertEquals(200, http.get("/health/live").status());
            assertEquals(-1, unfinished.get(0).getInputStream().read(), "the slowest makes room");
        } finally {
            for (Socket socket : unfinished) {
                socket.close();
            }
        }
    }
}
