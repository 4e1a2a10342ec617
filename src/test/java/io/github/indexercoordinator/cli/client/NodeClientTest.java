package io.github.indexercoordinator.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Configuration.HttpSettings;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.monitor.history.NodeApiHistory;
import io.github.indexercoordinator.node.http.HttpVerticle;
import io.github.indexercoordinator.testing.TestKeys;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Commands prove that they know the HTTP token but never send it, because any process can listen on the port of a node
 * that is down.
 */
@ExtendWith(VertxExtension.class)
class NodeClientTest {
    private static final Secret TOKEN = new Secret("known-to-nodes");

    private final List<String> received = new CopyOnWriteArrayList<>();

    @Test
    void nodeAcceptsAProofWithoutReceivingTheToken(Vertx vertx) throws Exception {
        assertEquals(new JsonObject().put("a", 1), ask(vertx, node(vertx), TOKEN));
        assertEquals(1, received.size());
        assertFalse(received.get(0).contains(TOKEN.value()), received.get(0));
    }

    @Test
    void nodeRejectsAWrongToken(Vertx vertx) throws Exception {
        int port = node(vertx);
        Exception refused = assertThrows(CommandFailure.class, () -> ask(vertx, port, new Secret("a guess")));
        assertTrue(String.valueOf(refused.getMessage()).contains("http.token"), refused.getMessage());
        assertEquals(List.of(), received);
    }

    @Test
    void impostorOnTheNodesPortNeverReceivesTheToken(Vertx vertx) throws Exception {
        int port = vertx.createHttpServer()
                .requestHandler(NodeClientTest.this::demandToken)
                .listen(0, "127.0.0.1")
                .await(10, TimeUnit.SECONDS)
                .actualPort();
        assertThrows(CommandFailure.class, () -> ask(vertx, port, TOKEN));
        assertEquals(2, received.size());
        assertTrue(received.stream().noneMatch(header -> header.contains(TOKEN.value())), received.toString());
    }

    @Test
    void historyQueryPreservesSpecialCharactersInALockName(Vertx vertx) throws Exception {
        int port = vertx.createHttpServer()
                .requestHandler(request -> {
                    received.add(request.getParam("indexer"));
                    request.response().end("{\"events\": []}").onFailure(Throwable::printStackTrace);
                })
                .listen(0, "127.0.0.1")
                .await(10, TimeUnit.SECONDS)
                .actualPort();
        new NodeApiHistory(client(vertx, port, Secret.NONE)::find)
                .read(new History.Query(Optional.of("app_lock:a&b#c+d%20"), Instant.EPOCH, 10, false))
                .await(20, TimeUnit.SECONDS);
        assertEquals(List.of("app_lock:a&b#c+d%20"), received);
    }

    private void demandToken(HttpServerRequest request) {
        received.add(request.headers().toString());
        request.response()
                .setStatusCode(401)
                .putHeader("WWW-Authenticate", "Proof 1-2")
                .end()
                .onFailure(Throwable::printStackTrace);
    }

    /** Starts a node that requires the token from every client, and returns its port. */
    private int node(Vertx vertx) throws Exception {
        HttpVerticle node = new HttpVerticle(
                new HttpSettings("0.0.0.0", 0, Secret.NONE, ""),
                TOKEN,
                TestKeys.inMemory(),
                Duration.ofSeconds(10),
                List.of(router -> router.get("/api/indexers").handler(request -> {
                    received.add(request.request().getHeader("Authorization"));
                    request.json(new JsonObject().put("a", 1));
                })));
        vertx.deployVerticle(node).await(10, TimeUnit.SECONDS);
        return node.port();
    }

    private static JsonObject ask(Vertx vertx, int port, Secret known) throws Exception {
        return client(vertx, port, known).get("/api/indexers").await(20, TimeUnit.SECONDS);
    }

    private static NodeClient client(Vertx vertx, int port, Secret known) {
        return new NodeClient(vertx, new NodeTarget(URI.create("http://127.0.0.1:" + port), known), "0a1b2c3d");
    }
}
