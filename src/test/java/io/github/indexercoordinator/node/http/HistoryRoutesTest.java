package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.EventId;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.github.indexercoordinator.monitor.history.FleetHistory;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.LedgerHistory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(VertxExtension.class)
class HistoryRoutesTest {
    private static final EventJson JSON = new EventJson("web1");

    private final List<History.Query> asked = new ArrayList<>();
    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        node = new TestNode(vertx);
        http = node.start();
    }

    @Test
    void queryParametersAreParsedIntoTheHistoryQuery() throws IOException {
        node.history = this::ask;

        assertEquals(
                "{\"complete\":true,\"events\":[]}", http.get("/api/history").body());
        get("/api/history?indexer=stock&since=24h&limit=7&skips=true");
        get("/api/history?since=2026-11-01T00:00:00Z");
        get("/api/history?until=2026-11-30T03:10:00Z");
        get("/api/history?until=1790000000000-3");
        get("/api/history?since=-999999999-01-01T00:00:00Z");
        get("/api/history?since=%2B999999999-01-01T00:00:00Z");

        assertEquals(
                List.of(
                        new History.Query(Optional.empty(), Instant.EPOCH, 100, false),
                        new History.Query(Optional.of("stock"), Instant.parse("2026-11-29T16:05:00Z"), 7, true),
                        new History.Query(Optional.empty(), Instant.parse("2026-11-01T00:00:00Z"), 100, false),
                        before(new EventId(
                                Instant.parse("2026-11-30T03:10:00.001Z").toEpochMilli(), 0)),
                        before(new EventId(1790000000000L, 3)),
                        new History.Query(Optional.empty(), Instant.EPOCH, 100, false),
                        new History.Query(Optional.empty(), Instant.parse("2200-01-01T00:00:00Z"), 100, false)),
                asked);
    }

    private static History.Query before(EventId place) {
        return new History.Query(Optional.empty(), Instant.EPOCH, Optional.of(place), 100, false);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "since=yesterday",
                "until=tomorrow",
                "since=24",
                "since=2026-11-31T00:00:00Z",
                "limit=0",
                "limit=" + (Limits.HISTORY_EVENTS + 1)
            })
    void invalidHistoryParameterIsABadRequest(String parameter) throws IOException {
        RawHttp.Answer answer = http.get("/api/history?" + parameter);

        assertEquals(400, answer.status());
        assertTrue(answer.body().contains(parameter.substring(parameter.indexOf('=') + 1)), answer.body());
    }

    @Test
    void historyComesFromMemoryWhileTheStoreIsDown() throws IOException {
        History silent = query -> Future.failedFuture("redis is silent");
        node.history = new FleetHistory(List.of(silent), Optional.empty(), LedgerHistory.NONE, node.memory);
        node.recent.publish(SampleEvents.won(), true);
        node.recent.publish(SampleEvents.skipped(), false);
        node.recent.publish(SampleEvents.released(), true);

        JsonArray runs =
                new JsonArray().add(JSON.write(SampleEvents.released())).add(JSON.write(SampleEvents.won()));
        JsonObject answer = get("/api/history?indexer=price");
        assertThat((String) answer.remove("partial")).contains("redis is silent", "only its memory");
        assertEquals(new JsonObject().put("complete", false).put("events", runs), answer);
        assertEquals(3, get("/api/history?skips=true").getJsonArray("events").size());
        JsonObject newest = get("/api/history?limit=1");
        assertEquals(1, newest.getJsonArray("events").size());
        assertEquals(
                new JsonArray().add(JSON.write(SampleEvents.won())),
                get("/api/history?until=" + newest.getString("next")).getJsonArray("events"));
        assertEquals(0, get("/api/history?indexer=stock").getJsonArray("events").size());
    }

    @Test
    void incompleteHistoryReportsCompleteSince() throws IOException {
        Instant loss = Instant.parse("2026-11-30T03:10:00Z");
        node.history = query -> Future.succeededFuture(History.Page.of(query, List.of(), Optional.of(loss)));

        JsonObject answer = get("/api/history?since=24h");

        assertThat(answer.getBoolean("complete")).isFalse();
        assertThat(answer.getInstant("completeSince")).isEqualTo(loss);
        assertThat(answer.getString("partial")).contains("other nodes' disks");
    }

    @Test
    void runOutputIsServedAsPlainText() throws IOException {
        node.outputs.begin("0123456789abcdef").accept("Rebuilt in 00:00:03");

        RawHttp.Answer answer = output("Authorization: Bearer " + TestNode.TOKEN);

        assertEquals("Rebuilt in 00:00:03\n", answer.body());
        assertTrue(answer.hasHeader("content-type: text/plain; charset=utf-8"), answer.text());
    }

    @Test
    void outputOfAnUnknownRunIsNotFound() throws IOException {
        RawHttp.Answer answer = output("Authorization: Bearer " + TestNode.TOKEN);

        assertEquals(404, answer.status());
        assertTrue(answer.body().contains("no reachable node knows this run"), answer.body());
    }

    @Test
    void runOutputRequiresTheTokenOnLoopback() throws IOException {
        node.outputs.begin("0123456789abcdef").accept("password: s3cret");

        assertEquals(401, output("Accept: */*").status());
    }

    @Test
    void historyAndOverviewIncludeOutputOnlyWithTheToken() throws IOException {
        node.recent.addReceived(new JsonObject()
                .put("event", "released")
                .put("indexer", "price")
                .put("node", "web2")
                .put("at", TestNode.NOW.toString())
                .put("runId", "0123456789abcdef")
                .put("outcome", "failed")
                .put("durationMs", 1)
                .put("outputTail", "password: s3cret"));

        assertFalse(http.get("/api/history").body().contains("s3cret"));
        assertFalse(http.get("/api/overview").body().contains("s3cret"));
        for (String path : List.of("/api/history", "/api/overview")) {
            assertTrue(http.get(path, "Authorization: Bearer " + TestNode.TOKEN)
                    .body()
                    .contains("s3cret"));
        }
    }

    private RawHttp.Answer output(String header) throws IOException {
        return http.send("GET", "/api/runs/0123456789abcdef/output", "", header);
    }

    @CanIgnoreReturnValue
    private JsonObject get(String path) throws IOException {
        return new JsonObject(
                http.get(path, "Authorization: Bearer " + TestNode.TOKEN).body());
    }

    private Future<History.Page> ask(History.Query query) {
        asked.add(query);
        return Future.succeededFuture(History.Page.of(query, List.of(), Optional.of(Instant.EPOCH)));
    }
}
