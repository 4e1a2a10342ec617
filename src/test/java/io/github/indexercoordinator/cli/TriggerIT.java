package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.cli.ScriptedNode.event;
import static io.github.indexercoordinator.testing.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.ConfigurationSource;
import io.github.indexercoordinator.lock.TriggerRequest;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisCluster;
import io.github.indexercoordinator.testing.RedisProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code trigger} on a real Redis, with fake nodes whose responses each test supplies. */
@Tag("slow")
final class TriggerIT {
    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final int httpPort = Ports.free();

    @TempDir
    private Path directory;

    @BeforeEach
    void startRedis() throws Exception {
        redis.start();
    }

    @AfterEach
    void endAll() throws Exception {
        redis.close();
        vertx.close().await(10, TimeUnit.SECONDS);
    }

    @Test
    void nodeReceivesTheTriggerWithItsIdAndSource() throws Exception {
        ScriptedNode node = node("web1", event("lock-won"));
        assertEquals(ExitCode.DONE.value(), trigger("price stock --id nightly").exitCode());
        JsonObject received = node.received();
        assertTrue(String.valueOf(received.remove("by")).endsWith("@web1"), "the message names the user");
        assertEquals(
                new JsonObject()
                        .put("indexer", new JsonArray(List.of("price", "stock")))
                        .put("id", "nightly")
                        .put("source", "cli")
                        .put("redisDatabase", 0),
                received);
    }

    @Test
    void triggerWithoutAnIdGetsAUniqueId() throws Exception {
        ScriptedNode node = node("web1", event("lock-won"));
        assertEquals(ExitCode.DONE.value(), trigger("price").exitCode());
        assertEquals(ExitCode.DONE.value(), trigger("price").exitCode());
        String first = node.received().getString("id");
        assertTrue(first.matches("[0-9a-f]{20}"), first);
        assertTrue(!first.equals(node.received().getString("id")), first);
    }

    @Test
    void triggerWaitReturnsTheOutcomeOfTheRun() throws Exception {
        node(
                "web1",
                event("lock-won"),
                event("released").put("outcome", "failed").put("exitCode", 2));
        node("web2", event("skipped").put("reason", "held").put("holder", "web1"));
        CommandResult result = trigger("price --wait");
        assertEquals(ExitCode.RUN_FAILED.value(), result.exitCode());
        assertTrue(result.out().contains("web1: price failed, exit code 2"), result.out());
    }

    @Test
    void triggerSkippedByAllNodesExitsAsHeld() throws Exception {
        node("web1", event("skipped").put("reason", "held").put("holder", "web9"));
        node("web2", event("skipped").put("reason", "held").put("holder", "web9"));
        CommandResult result = trigger("price --wait");
        assertEquals(ExitCode.HELD.value(), result.exitCode());
        assertTrue(result.out().endsWith("price: skipped: held by web9\n"), result.out());
    }

    @Test
    void quietTriggerPrintsOnlyFailures() throws Exception {
        node("web1", event("released").put("outcome", "failed").put("exitCode", 2));
        assertEquals("", trigger("price -q").out());
        CommandResult failed = trigger("stock -q --wait");
        assertEquals("", failed.out());
        assertTrue(failed.err().contains("stock: failed"), failed.err());
    }

    @Test
    void triggerJsonPrintsOnlyTheEvents() throws Exception {
        node("web1", event("released").put("outcome", "succeeded"));
        CommandResult result = trigger("price --wait --json --id a");
        assertEquals(ExitCode.DONE.value(), result.exitCode());
        assertEquals(
                event("released")
                        .put("outcome", "succeeded")
                        .put("indexer", "price")
                        .put("node", "web1")
                        .put("triggerId", "a"),
                new JsonObject(result.out()));
    }

    @Test
    void outcomeIsReadFromTheLedgerIfItsEventIsLost() throws Exception {
        node("web1");
        writeSucceededRun("r1");
        assertEquals(ExitCode.DONE.value(), trigger("price --wait --id r1").exitCode());
    }

    @Test
    void unreportedDuplicateIsFoundByItsIdInTheLedger() throws Exception {
        node("web1");
        writeSucceededRun("r0");
        CommandResult result = trigger("price --wait --id r0");
        assertEquals(ExitCode.DONE.value(), result.exitCode());
        assertThat(result.out()).endsWith("price: succeeded\n");
    }

    /** Just after the slot has moved, the nodes are still subscribed on its previous server. */
    @Test
    void triggerWaitsForANodeOnAnotherServerOfTheCluster() throws Exception {
        try (RedisCluster cluster = new RedisCluster()) {
            cluster.start();
            String channel = "{indexer}:indexer:trigger";
            RedisProcess previous = cluster.owner(channel);
            cluster.move(channel);
            CompletableFuture<Void> subscribed = new CompletableFuture<>();
            Redis client = Redis.createClient(vertx, previous.uri());
            RedisConnection node = answer(client.connect());
            node.handler(push -> {
                if (subscribed.complete(null)) {
                    return;
                }
                JsonObject won = event("lock-won")
                        .put("indexer", "price")
                        .put("node", "web2")
                        .put("triggerId", "t1");
                var unused = client.send(
                        Request.cmd(Command.PUBLISH, "{indexer}:indexer:events:lock-won:price", won.encode()));
            });
            answer(node.send(Request.cmd(Command.SUBSCRIBE, channel)));
            subscribed.get(30, TimeUnit.SECONDS);

            CommandResult result =
                    trigger("price --id t1", "topology: cluster, waitAfterStart: false, uris: " + cluster.uris());

            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }

    @Test
    void refusalOfSeveralJobsIsOneErrorLineInEveryMode() throws Exception {
        node("web1", event("skipped").put("reason", "unavailable"));
        for (String options : List.of("", " -q", " --json", " --wait")) {
            CommandResult result = trigger("price stock" + options);
            assertThat(result.exitCode()).isEqualTo(69);
            assertThat(result.err())
                    .hasLineCount(1)
                    .startsWith("price, stock: not started")
                    .contains("may still run", "same id");
        }
    }

    @Test
    void triggerUsageErrorsSuggestARemedy() throws Exception {
        assertThat(trigger("--slot 10m price").err()).contains("use --slot=10m");
        assertThat(trigger("price -- --store=de").err()).contains("jobs take no arguments");
    }

    @Test
    void triggerWarnsOnlyOfSlotLengthsThatCanMergeTwoCalls() throws Exception {
        node("web1", event("lock-won"));
        assertThat(trigger("-q --slot price").err()).isEmpty();
        assertThat(trigger("--slot=10m price").err()).isEmpty();
        assertThat(trigger("-q --slot=45m price").err()).contains("use plain --slot");
        assertThat(trigger("--slot=1d price").err()).contains("use plain --slot");
    }

    @Test
    void triggerIsConfirmedWhileTheFirstRedlockServerIsDown() throws Exception {
        node("web1", event("skipped").put("reason", "paused"));
        try (RedisProcess down = new RedisProcess().start();
                RedisProcess third = new RedisProcess().start()) {
            down.kill();
            CommandResult result = trigger(
                    "-q price",
                    "topology: redlock, uris: [%s, %s, %s]".formatted(down.uri(), redis.uri(), third.uri()));
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }

    @Test
    void triggerWaitTimesOut() throws Exception {
        node("web1", event("lock-won"));
        assertEquals(ExitCode.ELAPSED.value(), trigger("price --wait=300ms").exitCode());
    }

    @Test
    void triggerFailsIfNoNodeReceivesIt() throws Exception {
        CommandResult result = trigger("price");
        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode());
        assertTrue(result.err().contains("no node is subscribed to indexer:trigger; no node at"), result.err());
    }

    /** The node has not decided in time, so the command reads the result later. */
    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"reason\": \"undecided\"}"})
    void triggerFallsBackToHttpWhileRedisIsDown(String response) throws Exception {
        redis.kill();
        JsonObject run =
                new JsonObject().put("triggerId", "h1").put("runId", "r").put("outcome", "failed");
        serve(new JsonObject(response), new JsonObject().put("lastRun", run).put("done", true));
        CommandResult result = trigger("price --wait --id h1");
        assertEquals(ExitCode.RUN_FAILED.value(), result.exitCode(), result.err());
        assertTrue(result.out().endsWith("price: failed\n"), result.out());
    }

    @Test
    void skipIsReportedOverHttp() throws Exception {
        redis.kill();
        JsonObject skipped = event("skipped")
                .put("node", "web1")
                .put("indexer", "price")
                .put("triggerId", "h2")
                .put("reason", "paused");
        serve(new JsonObject().put("decision", skipped), new JsonObject());
        CommandResult result = trigger("price --wait --id h2");
        assertEquals(ExitCode.HELD.value(), result.exitCode(), result.err());
        assertTrue(result.out().contains("price: skipped: paused"), result.out());
    }

    @Test
    void nodeOnADifferentRedisDatabaseCannotConfirmATrigger() throws Exception {
        node(
                "web1",
                event("lock-won").put("redisDatabase", 5),
                event("skipped").put("reason", "unavailable").put("redisDatabase", 6));

        CommandResult result = trigger("price", "waitAfterStart: false, uris: [" + redis.uri() + "/6]");

        assertThat(result.exitCode()).as(result.out()).isEqualTo(ExitCode.UNAVAILABLE.value());
    }

    @Test
    void triggerPrintsTheReasonForANodesRefusal() throws Exception {
        redis.kill();
        answer(vertx.createHttpServer()
                .requestHandler(request -> request.response()
                        .setStatusCode(404)
                        .end(new JsonObject().put("detail", "unknown here").encode())
                        .onFailure(Throwable::printStackTrace))
                .listen(httpPort, "127.0.0.1"));
        CommandResult result = trigger("price");
        assertEquals(ExitCode.USAGE.value(), result.exitCode());
        assertTrue(result.err().contains("unknown here"), result.err());
    }

    /**
     * Starts a fake HTTP API that responds to a trigger with {@code asked} and to other requests with {@code shown}.
     */
    private void serve(JsonObject asked, JsonObject shown) throws Exception {
        int status = asked.containsKey("reason") ? 503 : 202;
        answer(vertx.createHttpServer()
                .requestHandler(request -> {
                    boolean trigger = request.path().equals("/api/triggers/price");
                    request.response()
                            .setStatusCode(trigger ? status : 200)
                            .end((trigger ? asked : shown.put("held", false)).encode())
                            .onFailure(Throwable::printStackTrace);
                })
                .listen(httpPort, "127.0.0.1"));
    }

    /** Writes a ledger in which the run of trigger {@code r1} has succeeded and also covers the given trigger. */
    private void writeSucceededRun(String trigger) throws Exception {
        long fence = System.currentTimeMillis() * 1000;
        JsonObject run = new JsonObject()
                .put("node", "web1")
                .put("trigger", "r1")
                .put("source", "cli")
                .put("startedAt", 1_796_059_718_000L)
                .put("outcome", "succeeded")
                .put("endedAt", 1_796_059_718_275L);
        new RedisProbe(vertx, redis.uri())
                .setLedger(
                        "price",
                        new JsonObject()
                                .put("fence", fence)
                                .put("run", "web1:1:0123456789abcdef")
                                .put("last", run)
                                .put("settled", fence)
                                .put("ids", new JsonObject().put(TriggerRequest.key(trigger), fence)));
    }

    @CanIgnoreReturnValue
    private ScriptedNode node(String name, JsonObject... answers) throws Exception {
        return new ScriptedNode(vertx, redis.uri(), name, answers);
    }

    private CommandResult trigger(String arguments) throws Exception {
        return trigger(arguments, "waitAfterStart: false, uris: [" + redis.uri() + "]");
    }

    private CommandResult trigger(String arguments, String redisSettings) throws Exception {
        Path file = Files.writeString(directory.resolve("c.yaml"), """
                node: web1
                redis: { %s }
                http: { port: %d }
                indexers: { price: {}, stock: {} }
                """.formatted(redisSettings, httpPort));
        CliEnvironment host =
                new CliEnvironment(() -> Duration.ofNanos(System.nanoTime()), Map.of(), ScriptedLauncher::new);
        ConfigurationSource source =
                named -> new ConfigurationLoader(Map.of(), directory, List.of(file), () -> "host").load(file);
        return CommandResult.by(CommandLines.create(source, configuration -> 0, host), "trigger " + arguments);
    }
}
