package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.lock.TriggerRequest;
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
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(VertxExtension.class)
class CancelRoutesTest {
    private static final String PATH = "/api/cancellations/stock";
    private static final String TOKEN = "Authorization: Bearer " + TestNode.TOKEN;
    private static final String WEB2 = "web2:7:0123456789abcdef";
    private static final Duration LEASE = Duration.ofSeconds(40);

    private static final String FAILED_WITH_RETRY = """
            {"fence": 41, "run": "web2:7:fedcba9876543210", "wanted": 41, "settled": 41,
             "last": {"node": "web2", "startedAt": 1796054600000, "outcome": "failed", "endedAt": 1796054660000},
             "fields": {"retry": {"fence": 41, "value": {"failed": 41, "attempt": 1, "number": 1,
                 "dueAt": 1796055000000000, "failingSince": 1796054660000, "retried": 1}}}}
            """;

    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        node = new TestNode(vertx);
        http = node.start();
    }

    @ParameterizedTest
    @ValueSource(strings = {PATH, PATH + "/", "/api//cancellations/stock", "/api/%63ancellations/stock"})
    void cancellationNeedsTheTokenEvenOnLoopback(String path) throws IOException {
        startRun();

        assertThat(http.send("POST", path, "").status()).isEqualTo(401);
        assertThat(http.send("POST", path, "", "Authorization: Bearer wrong").status())
                .isEqualTo(401);
        assertThat(node.locks.owner("stock")).isEqualTo(WEB2);
    }

    @Test
    void cancellationOfAnUnknownJobIsNotFound() throws IOException {
        assertThat(http.send("POST", "/api/cancellations/stok", "", TOKEN).status())
                .isEqualTo(404);
    }

    @Test
    void cancellationDuringAStoreOutageReturns503() throws IOException {
        node.locks.unreachable = true;

        assertThat(http.send("POST", PATH, "", TOKEN).status()).isEqualTo(503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "fedcba9876543210", "web2:7:fedcba9876543210"})
    void runThatTheOperatorHasNotSeenIsNeitherCancelledNorRevoked(String seen) throws IOException {
        startRun();
        String ledger = node.locks.ledger("stock");

        assertThat(http.send("POST", PATH + "?ifRun=" + seen, "", TOKEN).status())
                .isEqualTo(409);
        assertThat(http.send("DELETE", "/api/locks/stock?ifRun=" + seen, "", TOKEN)
                        .status())
                .isEqualTo(409);
        assertThat(node.locks.owner("stock")).isEqualTo(WEB2);
        assertThat(node.locks.ledger("stock")).isEqualTo(ledger);

        assertThat(http.send("POST", PATH + "?ifRun=0123456789abcdef", "", TOKEN)
                        .status())
                .isEqualTo(200);
        assertThat(node.locks.owner("stock")).isEqualTo("revoked:" + WEB2);
    }

    @Test
    void runThatStartsBetweenTheCheckAndTheWriteIsNotCancelled() throws IOException {
        node.locks.setLedger("stock", new JsonObject(FAILED_WITH_RETRY));
        node.locks.beforeWrite = write -> {
            node.locks.beforeWrite = later -> {};
            startRun();
        };

        assertThat(http.send("POST", PATH + "?ifRun=", "", TOKEN).status()).isEqualTo(409);
        assertThat(node.locks.owner("stock")).isEqualTo(WEB2);
        assertThat(node.locks.ledger("stock")).doesNotContain("cancel");
    }

    @Test
    void idleJobHasNothingToCancel() throws IOException {
        assertThat(cancel()).isEqualTo(nothingCancelled());
        assertThat(node.events).isEmpty();
    }

    @Test
    void cancellationRevokesTheRunAndDropsTheQueuedTrigger() throws IOException {
        startRun();
        queue("next");
        assertThat(job("next").getBoolean("done")).isFalse();
        assertThat(job("next").getMap()).containsEntry("cancelledBy", null).containsEntry("waitedForLastRun", false);

        assertThat(cancel())
                .isEqualTo(nothingCancelled()
                        .put("stoppedOn", "web2")
                        .put("droppedTrigger", true)
                        .put("message", "stock: stopping the run on web2, and dropped the pending run"));

        assertThat(node.locks.owner("stock")).isEqualTo("revoked:" + WEB2);
        assertThat(node.events)
                .singleElement()
                .isInstanceOfSatisfying(
                        LockRevoked.class, event -> assertThat(event.by()).isEqualTo("http@127.0.0.1"));
        assertThat(job("next").getMap())
                .containsEntry("done", true)
                .containsEntry("cancelledBy", "http@127.0.0.1")
                .containsEntry("waiting", null);
    }

    @Test
    void repeatedCancellationChangesNothing() throws IOException {
        startRun();
        assertThat(cancel())
                .isEqualTo(
                        nothingCancelled().put("stoppedOn", "web2").put("message", "stock: stopping the run on web2"));

        assertThat(cancel()).isEqualTo(nothingCancelled());
        assertThat(node.locks.owner("stock")).isEqualTo("revoked:" + WEB2);
        assertThat(node.events).hasSize(1);
    }

    @Test
    void cancellationDropsAPendingRetry() throws IOException {
        node.locks.setLedger("stock", new JsonObject(FAILED_WITH_RETRY));
        assertThat(job("none").getBoolean("retryPending")).isTrue();

        assertThat(cancel())
                .isEqualTo(nothingCancelled()
                        .put("droppedRetry", true)
                        .put("message", "stock: dropped the pending retry"));
        assertThat(job("none").getBoolean("retryPending")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shell:42", WEB2})
    void cancellationKeepsTheLockOfAnExternalProgramOrDeployment(String owner) throws IOException {
        node.locks.setLock("stock", owner, LEASE);

        JsonObject result = cancel();
        String message = result.getString("message");
        assertThat(message).startsWith("stock: nothing to cancel; ").endsWith("release stock --force");
        assertThat(result).isEqualTo(nothingCancelled().put("stillHeld", true).put("message", message));
        assertThat(node.locks.owner("stock")).isEqualTo(owner);
    }

    private void startRun() {
        node.locks.running("stock", WEB2, Duration.ofSeconds(18), LEASE);
    }

    private void queue(String triggerId) {
        JsonObject ledger = new JsonObject(node.locks.ledger("stock"));
        long want = ledger.getLong("fence") + 1;
        ledger.put("wanted", want)
                .put("next", JsonObject.of("trigger", triggerId, "source", "http"))
                .put("ids", JsonObject.of(TriggerRequest.key(triggerId), want));
        node.locks.running("stock", WEB2, ledger, LEASE);
    }

    private JsonObject cancel() throws IOException {
        RawHttp.Answer answer = http.send("POST", PATH, "", TOKEN);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return new JsonObject(answer.body());
    }

    private JsonObject job(String triggerId) throws IOException {
        return new JsonObject(
                http.get("/api/indexers/stock?triggerId=" + triggerId).body());
    }

    private static JsonObject nothingCancelled() {
        return JsonObject.of("indexer", "stock", "droppedTrigger", false, "droppedRetry", false, "stillHeld", false)
                .putNull("stoppedOn")
                .put("message", "stock: nothing to cancel");
    }
}
