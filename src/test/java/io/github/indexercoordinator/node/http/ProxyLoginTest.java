package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(VertxExtension.class)
class ProxyLoginTest {
    private static final String HOST = "Host: jobs.example.com";
    private static final String ORIGIN = "Origin: https://jobs.example.com";
    private static final String TOKEN = "Coordinator-Authorization: Bearer " + TestNode.TOKEN;
    private static final String ALICE = "Coordinator-User: alice";
    private static final String PAUSE = "PUT /api/pauses/price";

    @SuppressWarnings("NullAway.Init") // set before each test
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        TestNode node = new TestNode(vertx);
        node.publicUrl = "https://jobs.example.com:443/";
        http = node.start();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /api/locks, jobs.example.com, '', 200",
        "GET /api/locks, JOBS.example.com:443, '', 200",
        "GET /api/locks, other.example.com, '', 421",
        "GET /api/locks, 127.0.0.1, '', 421",
        "GET /, other.example.com, '', 421",
        "GET /api/locks, jobs.example.com, https://shop.example.com, 403",
        "PUT /api/pauses/price, jobs.example.com, https://jobs.example.com, 200",
        "PUT /api/pauses/price, other.example.com, https://jobs.example.com, 421",
        "PUT /api/pauses/price, jobs.example.com, '', 403",
        "DELETE /api/locks/price, jobs.example.com, '', 403",
        "POST /api/triggers/price, jobs.example.com, '', 403",
        "POST /api/triggers/price, jobs.example.com, null, 403",
        "POST /api/cancellations/price, jobs.example.com, http://jobs.example.com, 403",
        "POST /api/cancellations/price, jobs.example.com:8443, https://jobs.example.com:8443, 403"
    })
    @Tag("gate")
    void proxyUserNeedsThePublicHostAndChangesNeedItsOrigin(String request, String host, String origin, int status)
            throws IOException {
        RawHttp.Answer answer =
                send(request, "Host: " + host, origin.isEmpty() ? "" : "Origin: " + origin, TOKEN, ALICE);

        assertThat(answer.status()).as(answer.text()).isEqualTo(status);
    }

    @Test
    void proxyUserWithoutTheTokenIsRefusedWithoutEndingTheLogin() throws IOException {
        for (String token : new String[] {"", "Coordinator-Authorization: Bearer wrong"}) {
            RawHttp.Answer answer = send("POST /api/triggers/price", HOST, ORIGIN, token, ALICE);

            assertThat(answer.status()).isEqualTo(403);
            assertThat(answer.body()).contains("requires the token");
            assertThat(answer.hasHeader("www-authenticate")).isFalse();
        }
    }

    @Test
    void proxyUserRequiresThePublicUrl(Vertx vertx) throws Exception {
        RawHttp.Answer answer = new TestNode(vertx).start().get("/api/locks", TOKEN, ALICE);

        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.body()).contains("http.publicUrl");
    }

    @Test
    void emptyOrRepeatedProxyUserIsRefused() throws IOException {
        assertThat(send(PAUSE, HOST, ORIGIN, TOKEN, "Coordinator-User: ").status())
                .isEqualTo(400);
        assertThat(send(PAUSE, HOST, ORIGIN, TOKEN, "Coordinator-User: bob", ALICE)
                        .status())
                .isEqualTo(400);
    }

    @Test
    void proxyUserNameIsRecordedAsBoundedPrintableText() throws IOException {
        assertThat(pausedAs("Zoë O'Neil")).isEqualTo("Zoë O'Neil");
        assertThat(pausedAs("a\tb" + Character.toString(0x202e))).isEqualTo("a\\u0009b\\u202e");
        assertThat(pausedAs("x".repeat(1000))).isEqualTo("x".repeat(64) + "…");
    }

    @Test
    void tokenWithoutAProxyUserNeedsNeitherThePublicHostNorAnOrigin() throws IOException {
        assertThat(pausedBy(send(PAUSE, "Host: 10.1.2.3", "Authorization: Bearer " + TestNode.TOKEN)))
                .isEqualTo("http:127.0.0.1");
    }

    private String pausedAs(String name) throws IOException {
        return pausedBy(send(PAUSE, HOST, ORIGIN, TOKEN, "Coordinator-User: " + name));
    }

    private static String pausedBy(RawHttp.Answer answer) {
        return new JsonObject(answer.body()).getJsonObject("paused").getString("by");
    }

    private RawHttp.Answer send(String request, String... headers) throws IOException {
        return http.exchange(Stream.of(headers)
                .filter(header -> !header.isEmpty())
                .collect(Collectors.joining("\r\n", request + " HTTP/1.1\r\n", "\r\nConnection: close\r\n\r\n")));
    }
}
