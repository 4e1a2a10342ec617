package io.github.indexercoordinator.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.indexer.IndexerVerticle;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class IndexerRoutesTest {
    private static final String WEB2 = "web2:7:fedcba9876543210";
    private static final JsonObject LAST = new JsonObject("""
            {"fence": 41, "run": "web2:7:fedcba9876543210", "settled": 41, "ids": {"%s": 41},
             "last": {"node": "web2", "trigger": "t 1", "source": "redis", "attempt": 1, "startedAt": 1796054700000,
                      "outcome": "timed-out", "endedAt": 1796054760000}}
            """.formatted(TriggerRequest.key("t 1")));

    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        vertx.eventBus()
                .consumer(
                        IndexerVerticle.statusAddress("stock"),
                        message -> message.reply(new JsonObject().put("state", "racing")));
        node = new TestNode(vertx);
        http = node.start();
    }

    @Test
    void triggerIdParameterReportsWhetherItsRunIsDone() throws IOException {
        node.locks.setLedger("stock", LAST);
        assertEquals(
                true,
                new JsonObject(http.get("/api/indexers/stock?triggerId=t+1").body()).getValue("done"));
        assertEquals(
                false,
                new JsonObject(http.get("/api/indexers/stock?triggerId=t2").body()).getValue("done"));
        assertEquals(null, new JsonObject(http.get("/api/indexers/stock").body()).getValue("done"));
    }

    @Test
    void allJobsAreListedInOrderWithTheirLocalState() throws IOException {
        assertEquals(
                "{\"node\":\"web1\",\"indexers\":[{\"indexer\":\"stock\",\"state\":\"racing\",\"nextScheduledAt\":null},"
                        + "{\"indexer\":\"price\",\"state\":\"unknown\",\"nextScheduledAt\":null}]}",
                http.get("/api/indexers").body());
    }

    @Test
    void heldLockShowsItsHolderAndRemainingTime() throws IOException {
        node.locks.running("stock", WEB2, Duration.ofSeconds(18), Duration.ofSeconds(41));

        JsonObject stock = stock();

        assertEquals("racing", stock.getString("state"));
        assertEquals("web1", stock.getString("node"));
        assertEquals(true, stock.getBoolean("held"));
        assertEquals("web2", stock.getString("holder"));
        assertEquals(WEB2, stock.getString("holderOwner"));
        assertEquals(41_000, stock.getInteger("remainingMs"));
        assertEquals(18_000, stock.getInteger("intoRunMs"));
        assertEquals(TestNode.NOW.minusSeconds(18).toEpochMilli() * 1000, stock.getLong("fence"));
    }

    @Test
    void externalLockWithoutExpiryShowsNoNodeOrRemainingTime() throws IOException {
        node.locks.setLock("stock", "tok", Duration.ofSeconds(41));
        node.locks.locksHaveNoTtl = true;

        JsonObject stock = stock();

        assertEquals(null, stock.getValue("holder"));
        assertEquals("tok", stock.getString("holderOwner"));
        assertEquals(null, stock.getValue("remainingMs"));
    }

    @Test
    void aFreeLockShowsTheLastRun() throws IOException {
        node.locks.setLedger("stock", LAST);

        JsonObject stock = stock();

        assertEquals(false, stock.getBoolean("held"));
        assertEquals(41, stock.getInteger("fence"));
        assertEquals(
                "{\"runId\":\"fedcba9876543210\",\"node\":\"web2\",\"fence\":41,\"triggerId\":\"t 1\",\"source\":\"redis\","
                        + "\"attempt\":1,\"startedAt\":\"2026-11-30T16:05:00Z\",\"outcome\":\"timed-out\","
                        + "\"detail\":null,\"endedAt\":\"2026-11-30T16:06:00Z\",\"durationMs\":null,"
                        + "\"failures\":0,\"failingSince\":null,\"error\":null,"
                        + "\"failingNode\":null,\"failingRun\":null}",
                stock.getJsonObject("lastRun").encode());
    }

    @Test
    void unreachableStoreIsNotMistakenForAFreeLock() throws IOException {
        node.locks.unreachable = true;

        JsonObject stock = stock();

        assertEquals("racing", stock.getString("state"));
        assertEquals(null, stock.getValue("held"));
        assertEquals("no lock store responds: no answer", stock.getString("error"));
    }

    @Test
    void unknownJobIsNotFoundAndItsNameIsEscaped() throws IOException {
        RawHttp.Answer answer = http.get("/api/indexers/st%0Aock");

        assertEquals(404, answer.status());
        assertTrue(answer.body().contains("st\\\\u000aock"), answer.body());
    }

    @Test
    void livenessIgnoresStoresAndReadinessListsItsReasons() throws IOException {
        node.missing = List.of("redis does not respond");
        node.stopping = true;

        assertEquals(200, http.get("/health/live").status());
        RawHttp.Answer ready = http.get("/health/ready");
        assertEquals(503, ready.status());
        assertEquals(
                "[\"redis does not respond\",\"the node is stopping\"]",
                new JsonObject(ready.body()).getJsonArray("reasons").encode());
    }

    @Test
    void healthyNodeIsReady() throws IOException {
        assertEquals(200, http.get("/health/ready").status());
    }

    private JsonObject stock() throws IOException {
        return new JsonObject(http.get("/api/indexers/stock").body());
    }
}
