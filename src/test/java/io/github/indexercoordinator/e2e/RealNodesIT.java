package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** How signals affect node processes and the commands that they have started. */
@Tag("slow")
final class RealNodesIT {
    /**
     * A command that runs for an hour. It records an overlap if another run's command is still alive when it starts.
     */
    private static final String WORK = """
            exec 9>>lock
            flock -n 9 || echo "$INDEXER_RUN_ID" >> overlaps
            echo "$INDEXER_RUN_ID" >> begun
            sleep 3600
            """;

    private final List<RealNode> nodes = new ArrayList<>();
    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final RedisProbe probe = new RedisProbe(vertx, redis.uri());
    private EventLog events = new EventLog();
    private String ttl = "";

    @TempDir
    private Path folder;

    @BeforeEach
    void start(TestInfo test) throws Exception {
        ttl = Leases.ttl(test, "4s");
        redis.start();
        events = ChannelLog.on(new RespConnection(redis.port()));
        Files.writeString(folder.resolve("work.sh"), WORK);
    }

    @AfterEach
    void end() throws Exception {
        nodes.forEach(node -> node.process().close());
        eventually("no work is left", () -> ProcessFinder.of(folder.toString()).isEmpty());
        redis.close();
        vertx.close().await(10, TimeUnit.SECONDS);
    }

    @Test
    void sigtermInterruptsTheRunAndTheNodeExitsWith0() throws Exception {
        RealNode node = start("web1", "");
        JsonObject won = run(node);
        node.process().signal("TERM");
        assertEquals(0, node.process().exitCode(), node::printed);
        assertEquals("interrupted", events.first("released", "price").getString("outcome"));
        assertTrue(work().isEmpty(), "work was left");
        assertEquals("0", probe.command("exists", "indexer_lock:price"));
        assertEquals("interrupted", probe.outcome("price"));
        assertEquals(won.getString("owner"), probe.ledger("price").getString("run"));
    }

    @Test
    void secondSigtermEndsTheWaitForRunningJobs() throws Exception {
        RealNode node = start("web1", "stop: { wait: 30m }\n");
        run(node);
        node.process().signal("TERM");
        eventually("it stops", () -> node.status("GET", "/health/ready") == 503);
        assertFalse(work().isEmpty(), "the work was not waited for");
        node.process().signal("TERM");
        assertEquals(0, node.process().exitCode(), node::printed);
        assertEquals("interrupted", events.first("released", "price").getString("outcome"));
    }

    @Test
    @Tag(Leases.EXPIRY)
    void frozenNodesCommandIsKilledBeforeTheTakeover() throws Exception {
        RealNode first = start("web1", "");
        JsonObject won = run(first);
        RealNode second = start("web2", "");
        first.process().signal("STOP");
        takenOver(won, second);
        first.process().signal("CONT");
        assertEquals("expired", events.first("lock-lost", "price").getString("cause"));
        assertEquals("lock-lost", events.first("released", "price").getString("outcome"));
        assertEquals(1, events.count("lock-lost", "price"));
        assertEquals(1, events.count("released", "price"));
        first.awaitReady();
        assertEquals(202, first.status("POST", "/api/triggers/price"));
        assertEquals("web2", events.first("skipped", "price").getString("holder"));
    }

    @Test
    @Tag(Leases.EXPIRY)
    void killedNodesCommandExitsBeforeTheTakeover() throws Exception {
        RealNode first = start("web1", "");
        JsonObject won = run(first);
        RealNode second = start("web2", "");
        first.process().close();
        takenOver(won, second);
    }

    private void takenOver(JsonObject won, RealNode second) throws Exception {
        JsonObject again = events.await(2, "lock-won", "price").get(1);
        assertEquals("takeover", again.getString("reason"));
        assertEquals(second.name(), again.getString("node"));
        assertEquals(won.getString("runId"), again.getString("previousRunId"));
        assertEquals(won.getString("node"), again.getString("previousNode"));
        begun(again);
        assertFalse(Files.exists(folder.resolve("overlaps")), "both worked at once");
    }

    @Test
    void wrongRedisPasswordIsLoggedWithoutItsValue() throws Exception {
        probe.command("config", "set", "requirepass", "the-right-one");
        RealNode node = launch("web1", "", ", password: the-wrong-one");
        eventually("it says so", Duration.ofSeconds(60), () -> node.printed().contains("WRONGPASS"));
        eventually("it answers", Duration.ofSeconds(60), () -> node.status("GET", "/health/ready") == 503);
        assertEquals(200, node.status("GET", "/health/live"));
        assertTrue(
                node.printed().lines().anyMatch(line -> line.contains("level=error") && line.contains("WRONGPASS")),
                node::printed);
        node.process().signal("TERM");
        assertEquals(0, node.process().exitCode(), node::printed);
        assertFalse(node.printed().contains("the-wrong-one"), node::printed);
    }

    private RealNode start(String name, String more) throws Exception {
        RealNode node = launch(name, more, "");
        node.awaitReady();
        return node;
    }

    private RealNode launch(String name, String more, String redisPart) throws Exception {
        RealNode node = RealNode.start(
                name, folder, more + """
                redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 500ms%s }
                lock: { ttl: %s, heartbeat: 500ms, killGrace: 1s }
                defaults: { command: [bash, "%s"], directory: "%s", onInterrupt: repeat }
                indexers: { price: {} }
                """.formatted(redis.uri(), redisPart, ttl, folder.resolve("work.sh"), folder));
        nodes.add(node);
        return node;
    }

    /** Triggers a run on the node, waits until its command has started, and returns the {@code lock-won} event. */
    @CanIgnoreReturnValue
    private JsonObject run(RealNode node) throws Exception {
        assertEquals(202, node.status("POST", "/api/triggers/price"));
        JsonObject won = events.first("lock-won", "price");
        begun(won);
        return won;
    }

    private void begun(JsonObject won) throws Exception {
        Path begun = folder.resolve("begun");
        eventually(
                "the command has begun",
                Duration.ofSeconds(30),
                () -> Files.exists(begun) && Files.readString(begun).contains(won.getString("runId")));
    }

    private List<ProcessHandle> work() {
        return ProcessFinder.of(folder.resolve("work.sh").toString());
    }
}
