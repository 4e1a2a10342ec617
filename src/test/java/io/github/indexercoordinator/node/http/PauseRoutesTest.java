package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.Pause;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(VertxExtension.class)
class PauseRoutesTest {
    private static final String TOKEN = "Authorization: Bearer " + TestNode.TOKEN;

    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        node = new TestNode(vertx);
        http = node.start();
    }

    @Test
    void pauseStoresItsAuthorReasonAndDuration() throws IOException {
        RawHttp.Answer answer = put("{\"for\":\"30m\",\"reason\":\"deploy\"}");

        assertEquals(200, answer.status(), answer.text());
        JsonObject shown = new JsonObject(answer.body()).getJsonObject("paused");
        assertEquals("http:127.0.0.1", shown.getString("by"));
        assertEquals("deploy", shown.getString("reason"));
        assertEquals(Duration.ofMinutes(30), left());
        assertEquals(shown, new JsonObject(http.get("/api/indexers/stock").body()).getJsonObject("paused"));
    }

    @ParameterizedTest
    @CsvSource({"PUT, '', 409", "PUT, 2026-11-30T16:00:00Z, 409", "DELETE, '', 409", "DELETE, yesterday, 400"})
    void onlyThePauseThatTheOperatorSawIsChanged(String method, String seen, int status) throws IOException {
        String path = "/api/pauses/stock?ifPausedSince=";
        assertThat(http.send("PUT", path + "&for=7d", "", TOKEN).status()).isEqualTo(200);

        assertThat(http.send(method, path + seen, "", TOKEN).status()).isEqualTo(status);
        assertThat(left()).isEqualTo(Duration.ofDays(7));

        assertThat(http.send(method, path + TestNode.NOW, "", TOKEN).status()).isEqualTo(200);
        assertThat(left()).isLessThan(Duration.ofDays(7));
    }

    @Test
    void pauseThatStartsBetweenTheCheckAndTheWriteIsKept() throws IOException {
        node.locks.beforeWrite = write -> {
            node.locks.beforeWrite = later -> {};
            var unused = new LockOperations(node.stores)
                    .pause("stock", new Pause.Order(Duration.ofMinutes(5), "ann", "backup"));
        };

        RawHttp.Answer answer = http.send("PUT", "/api/pauses/stock?ifPausedSince=", "", TOKEN);

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.body()).contains("paused by ann for 5 min", ": backup");
        assertThat(left()).isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void pauseLastsOneHourByDefault() throws IOException {
        assertEquals(200, put("").status());
        assertEquals(Duration.ofHours(1), left());
    }

    @Test
    void pauseDurationCanBeGivenInMilliseconds() throws IOException {
        assertEquals(200, put("{\"forMs\":1500}").status());
        assertEquals(Duration.ofMillis(1500), left());
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{\"for\":60}", "{\"for\":\"60\"}", "{\"for\":\"8d\"}", "{\"forMs\":0}"})
    void invalidPauseBodyIsABadRequest(String body) throws IOException {
        RawHttp.Answer answer = put(body);

        assertEquals(400, answer.status(), answer.text());
        assertEquals(Duration.ZERO, left());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ?for=8h     | ''                                       | 8
        ?for=8h     | {"for": null, "duration": "2h"}          | 8
        ?for=8h     | {"for": "2h"}                            | 2
        ?for=never  | {"forMs": 7200000}                       | 2
        ?until=noon | {"for": "2h", "duration": "8h"}          | 2
        ?force=1    | {"ticket": "8h", "format": 1, "send": 1} | 1
        ''          | {"time": "2026-11-30T16:05:00Z"}         | 1
        ''          | {"reason": null, "until": null}          | 1
        """)
    void pauseDurationComesFromTheBodyOrElseTheQuery(String query, String body, int hours) throws IOException {
        assertThat(http.send("PUT", "/api/pauses/stock" + query, body, TOKEN).status())
                .isEqualTo(200);
        assertThat(left()).hasHours(hours);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''           | {"duration": "8h"}        | duration
        ''           | {"until": "tomorrow"}     | until
        ''           | {"For": "8h"}             | For
        ''           | {"duration_seconds": 900} | duration_seconds
        ''           | {"expiresAt": 1}          | expiresAt
        ''           | {"validUntil": "noon"}    | validUntil
        ''           | {"hours": 8}              | hours
        ''           | {"time": "8h"}            | time
        ?duration=8h | ''                        | duration
        ?forMs=9000  | ''                        | forMs
        ?for=8       | ''                        | for
        ?for=        | ''                        | for
        """)
    void unusablePauseDurationIsRefusedRatherThanDefaulted(String query, String body, String field) throws IOException {
        RawHttp.Answer answer = http.send("PUT", "/api/pauses/stock" + query, body, TOKEN);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(new JsonObject(answer.body()).getString("detail")).startsWith('"' + field + '"');
        assertThat(left()).isZero();
    }

    @Test
    void resumeByReasonMatchesAPauseWithItsReasonInTheQuery() throws IOException {
        assertThat(http.send("PUT", "/api/pauses/stock?for=8h&reason=deploy", "", TOKEN)
                        .status())
                .isEqualTo(200);
        assertThat(left()).hasHours(8);

        assertThat(http.send("DELETE", "/api/pauses/stock?reason=deploy", "", TOKEN)
                        .status())
                .isEqualTo(200);
        assertThat(left()).isZero();
    }

    @Test
    void keepLongerInTheQueryAppliesUnlessTheBodyDiffers() throws IOException {
        String path = "/api/pauses/stock?for=2h&keepLonger=true";
        assertThat(put("{\"for\": \"8h\"}").status()).isEqualTo(200);

        assertThat(http.send("PUT", path, "", TOKEN).status()).isEqualTo(200);
        assertThat(left()).hasHours(8);

        assertThat(http.send("PUT", path, "{\"keepLonger\": false}", TOKEN).status())
                .isEqualTo(200);
        assertThat(left()).hasHours(2);
    }

    @Test
    void pauseDurationInAMultipartFormIsRefused() throws IOException {
        String form = "--b\r\nContent-Disposition: form-data; name=\"for\"\r\n\r\n8h\r\n--b--\r\n";
        String type = "Content-Type: multipart/form-data; boundary=b";

        assertThat(http.send("PUT", "/api/pauses/stock", form, TOKEN, type).status())
                .isEqualTo(400);
    }

    @Test
    void pauseJsonWithCurlsDefaultContentTypeIsAccepted() throws IOException {
        String body = "{\"for\": \"8h\", \"reason\": \"disk 100% full\"}";
        String type = "Content-Type: application/x-www-form-urlencoded";

        assertThat(http.send("PUT", "/api/pauses/stock", body, TOKEN, type).body())
                .contains("disk 100% full");
        assertThat(left()).hasHours(8);
    }

    @Test
    void oversizedPauseBodyIsRefused() throws IOException {
        assertEquals(413, put(" ".repeat(Limits.BODY_BYTES) + "{}").status());
    }

    @Test
    void deleteEndsThePauseAndIsIdempotent() throws IOException {
        assertEquals(200, put("").status());
        assertEquals(200, http.send("DELETE", "/api/pauses/stock", "", TOKEN).status());
        assertEquals(Duration.ZERO, left());
        assertEquals(200, http.send("DELETE", "/api/pauses/stock", "", TOKEN).status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE"})
    void pauseAndResumeNeedTheTokenEvenOnLoopback(String method) throws IOException {
        assertEquals(401, http.send(method, "/api/pauses/stock", "").status());
        assertEquals(Duration.ZERO, left());
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE"})
    void pauseOrResumeOfAnUnknownJobIsNotFound(String method) throws IOException {
        assertEquals(404, http.send(method, "/api/pauses/stok", "", TOKEN).status());
    }

    @Test
    void resumeReportsADroppedTrigger() throws IOException {
        assertThat(resume().getMap()).containsEntry("missedAt", null);
        node.locks.setLedger("stock", new JsonObject("""
                {"fields": {"dropped": {"fence": 1, "value": {"at": 1796054400000}}}}
                """));

        assertThat(resume().getString("missedAt")).isEqualTo("2026-11-30T16:00:00Z");
    }

    private JsonObject resume() throws IOException {
        return new JsonObject(
                http.send("DELETE", "/api/pauses/stock", "", TOKEN).body());
    }

    /** The remaining time of the pause, according to the stored ledger. */
    private Duration left() {
        String text = node.locks.ledger("stock");
        long until = text.isEmpty() ? 0 : new JsonObject(text).getLong("pausedUntil", 0L);
        return until == 0 ? Duration.ZERO : Duration.ofMillis(until / 1000 - TestNode.NOW.toEpochMilli());
    }

    private RawHttp.Answer put(String body) throws IOException {
        return http.send("PUT", "/api/pauses/stock", body, TOKEN);
    }
}
