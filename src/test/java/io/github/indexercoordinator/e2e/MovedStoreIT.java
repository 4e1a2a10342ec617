package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MovableName;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The host name of a node's lock store starts to point to a new server, while the old server stays writable. */
@Tag("slow")
final class MovedStoreIT {
    private static final Duration TTL = Duration.ofSeconds(30);

    @AutoClose
    private final MovableName name;

    MovedStoreIT(@TempDir Path folder) throws Exception {
        name = new MovableName(folder);
    }

    @Test
    void nodeFollowsRedis() throws Exception {
        try (RedisProcess old = new RedisProcess().start();
                RedisProcess next = new RedisProcess().start()) {
            name.forward(old.port(), next.port());

            assertNodeFollows(
                    EmbeddedNode.builder(name.vertx()).redis(byName(old.uri())).set("redis.waitAfterStart", false),
                    () -> next.command("KEYS", "indexer_lock:feed").contains("feed"));
        }
    }

    @Test
    void nodeFollowsMysql() throws Exception {
        MariadbProcess old = MariadbProcess.shared();
        try (MariadbProcess next = new MariadbProcess().start();
                MysqlProbe admin = new MysqlProbe(name.vertx(), next.uri("shop"))) {
            name.forward(old.port(), next.port());

            assertNodeFollows(
                    EmbeddedNode.builder(name.vertx())
                            .mysql(byName(old.uri("shop")))
                            .set("mysql.table", "moved_store"),
                    () -> admin.query("SHOW TABLES").contains("moved_store")
                            && admin.query("SELECT name FROM moved_store WHERE owner <> ''")
                                    .contains("feed"));
        }
    }

    private static String byName(String uri) {
        return uri.replace("127.0.0.1", MovableName.HOST);
    }

    /** A run keeps its lock across the move, and a new run waits for the other nodes to restore theirs. */
    private void assertNodeFollows(EmbeddedNode.Builder builder, Callable<Boolean> newServerHasLock) throws Exception {
        Promise<Void> feed = Promise.promise();
        CompletableFuture<Long> reportStartedAt = new CompletableFuture<>();
        List<String> outcomes = new CopyOnWriteArrayList<>();
        EmbeddedNode node = answer(builder.set("lock.ttl", TTL)
                .set("lock.heartbeat", Duration.ofSeconds(2))
                .asyncJob("feed", context -> feed.future())
                .job("report", context -> reportStartedAt.complete(System.nanoTime()))
                .onEvent(event -> {
                    if (event.getString("event").equals("released")) {
                        outcomes.add(event.getString("outcome"));
                    }
                })
                .start());
        eventually("the node is ready", node::isReady);
        assertThat(answer(node.trigger("feed")).getString("event")).isEqualTo("lock-won");

        long movedAt = System.nanoTime();
        name.move();

        pollSlowly("the new server has the lock of the run", newServerHasLock);
        pollSlowly("a new run starts", () -> {
            var unused = node.trigger("report");
            return reportStartedAt.isDone();
        });
        assertThat(Duration.ofNanos(reportStartedAt.get() - movedAt)).isGreaterThan(TTL);
        feed.complete();
        eventually("both runs end", () -> outcomes.size() >= 2);
        assertThat(outcomes).containsOnly("succeeded");
        answer(node.close());
    }
}
