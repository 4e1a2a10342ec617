package io.github.indexercoordinator.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class LockRoutesTest {
    private static final String TOKEN = "Authorization: Bearer " + TestNode.TOKEN;
    private static final String WEB2 = "web2:7:0123456789abcdef";
    private static final String REVOKED = "revoked:" + WEB2;

    private TestNode node;
    private RawHttp http;

    @BeforeEach
    void start(Vertx vertx) throws TimeoutException {
        node = new TestNode(vertx);
        http = node.start();
    }

    @Test
    void deleteRevokesARunsLockAndKeepsItsRemainingTime() throws IOException {
        running();
        JsonObject answer = deleted("/api/locks/stock");
        assertEquals(REVOKED, node.locks.owner("stock"));
        assertEquals("web2", answer.getString("holder"));
        assertEquals(40_000, answer.getInteger("remainingMs"));
        assertEquals(false, answer.getBoolean("free"));
        LockRevoked published = (LockRevoked) node.events.get(0);
        assertEquals("http@127.0.0.1", published.by());
    }

    @Test
    void externalProgramsLockIsDeleted() throws IOException {
        node.locks.setLock("stock", "shell:42", Duration.ofSeconds(40));
        assertEquals(true, deleted("/api/locks/stock").getBoolean("free"));
        assertEquals("", node.locks.owner("stock"));
    }

    @Test
    void deleteWithNowFreesARunsLockImmediately() throws IOException {
        running();
        assertEquals(true, deleted("/api/locks/stock?now=true").getBoolean("free"));
        assertEquals("", node.locks.owner("stock"));
    }

    @Test
    void deleteLeavesAFreeOrRevokedLockUnchanged() throws IOException {
        assertEquals(true, deleted("/api/locks/stock").getBoolean("free"));
        running();
        deleted("/api/locks/stock");
        JsonObject answer = deleted("/api/locks/stock");
        assertEquals("http@127.0.0.1", answer.getString("by"));
        assertEquals(false, answer.getBoolean("free"));
        assertEquals(REVOKED, node.locks.owner("stock"));
    }

    @Test
    void deleteWithNowFreesARevokedLock() throws IOException {
        running();
        deleted("/api/locks/stock");
        deleted("/api/locks/stock?now=true");
        assertEquals("", node.locks.owner("stock"));
    }

    @Test
    void deletingALockNeedsTheTokenEvenOnLoopback() throws IOException {
        running();
        assertEquals(401, http.send("DELETE", "/api/locks/stock", "").status());
        assertEquals(WEB2, node.locks.owner("stock"));
    }

    @Test
    void lockDeletionReturns404ForAnUnknownJobAnd503InAnOutage() throws IOException {
        assertEquals(404, http.send("DELETE", "/api/locks/stok", "", TOKEN).status());
        node.locks.unreachable = true;
        assertEquals(503, http.send("DELETE", "/api/locks/stock", "", TOKEN).status());
    }

    @Test
    void lockDeletionReturns503IfTheReplyToItsWriteIsLost() throws IOException {
        running();
        node.locks.answersLost = true;

        RawHttp.Answer answer = http.send("DELETE", "/api/locks/stock", "", TOKEN);

        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.body()).contains("may not be revoked", "no answer");
        assertThat(node.locks.owner("stock")).isEqualTo(REVOKED);
    }

    @CanIgnoreReturnValue
    private JsonObject deleted(String path) throws IOException {
        RawHttp.Answer answer = http.send("DELETE", path, "", TOKEN);
        assertEquals(200, answer.status(), answer.text());
        return new JsonObject(answer.body());
    }

    private void running() {
        node.locks.running("stock", WEB2, Duration.ofSeconds(18), Duration.ofSeconds(40));
    }
}
