package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The silence routes of a real node. */
@Tag("slow")
final class SilenceRoutesIT {
    private static final String TOKEN = "not-a-secret";
    private static final String PRICE = "/api/silences/price";
    private static final String TWO_HOURS =
            JsonObject.of("for", "2h", "reason", "ERP is down").encode();

    private final HttpClient client = HttpClient.newHttpClient();
    private final RedisProcess redis = new RedisProcess();
    private final Fleet fleet = new Fleet(redis);

    @SuppressWarnings("NullAway.Init") // set before each test
    private Node node;

    @BeforeEach
    void startWithAFailingJob() throws Exception {
        redis.start();
        node = fleet.start("web1", Fleet.settings("30s", "price"));
        node.request("price", "t-1");
        node.command("price").exit(1);
        awaitFailingMetric("1.0");
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void silencedProblemIsListedButNotCounted() throws Exception {
        Instant before = Instant.now();
        JsonObject silence = new JsonObject(send("PUT", PRICE, TWO_HOURS, TOKEN).body());

        // The node estimates the store's time with the boot clock, so the estimate can be ahead by that clock's
        // resolution.
        Instant after = Instant.now().plus(BootClock.STEP);
        assertThat(silence.getInstant("silencedUntil"))
                .isBetween(before.plus(Duration.ofMinutes(119)), after.plus(Duration.ofHours(2)));
        assertThat(silence.getMap())
                .containsEntry("subject", "price")
                .containsEntry("silencedBy", "http:127.0.0.1")
                .containsEntry("silenceReason", "ERP is down");
        // A busy node answers /api/status from its previous evaluation, so wait for the next one first.
        awaitFailingMetric("0.0");
        assertThat(problem().getMap()).containsEntry("kind", "failing").containsAllEntriesOf(silence.getMap());

        assertThat(send("DELETE", PRICE, "", TOKEN).statusCode()).isEqualTo(200);
        awaitFailingMetric("1.0");
        assertThat(problem().getMap()).containsEntry("silencedUntil", null);
    }

    @Test
    void refusedSilenceRequestsChangeNothing() throws Exception {
        for (String method : List.of("PUT", "DELETE")) {
            assertThat(send(method, PRICE, TWO_HOURS, "wrong").statusCode()).isEqualTo(401);
            HttpResponse<String> unknown = send(method, "/api/silences/prize", TWO_HOURS, TOKEN);
            assertThat(unknown.statusCode()).isEqualTo(404);
            assertThat(unknown.body()).contains("Subjects with problems: price");
        }
        for (String body : List.of(
                "",
                "{",
                "[]",
                "null",
                "{}",
                "{\"for\": 5}",
                "{\"for\": \"soon\"}",
                "{\"for\": \"0s\"}",
                "{\"for\": \"31d\"}",
                JsonObject.of("for", "1h", "reason", "x".repeat(201)).encode())) {
            assertThat(send("PUT", PRICE, body, TOKEN).statusCode()).as(body).isEqualTo(400);
        }
        assertThat(problem().getMap()).containsEntry("silencedUntil", null);
    }

    private JsonObject problem() throws Exception {
        return new JsonObject(send("GET", "/api/status", "", "").body())
                .getJsonArray("problems")
                .getJsonObject(0);
    }

    private void awaitFailingMetric(String value) throws Exception {
        eventually(
                "the metric is " + value,
                () -> send("GET", "/metrics", "", "").body().contains("indexer_problems{kind=\"failing\"} " + value));
    }

    private HttpResponse<String> send(String method, String path, String body, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.url()).resolve(path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token)
                .timeout(Duration.ofSeconds(30))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
