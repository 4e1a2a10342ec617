package io.github.indexercoordinator.project;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the manual's event bus example as written, with real nodes and with scripted replies. */
@Tag("gate")
final class EventBusExampleIT {
    private static final Path SOURCE = Path.of("docs/examples/embedding/src/main/java/example/PriceVerticle.java");
    private static final String CLASS = "example.PriceVerticle";
    private static final String REACTION = "warming the cache";

    @TempDir
    static Path classes;

    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final List<Process> processes = new ArrayList<>();
    private final Path folder;
    private final Path log;

    EventBusExampleIT(@TempDir Path folder) {
        this.folder = folder;
        log = folder.resolve("log");
    }

    @BeforeAll
    static void compile() {
        String[] arguments = {
            "-proc:none", "-cp", ClassArchive.JAR.toString(), "-d", classes.toString(), SOURCE.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }

    @AfterEach
    void stop() {
        try (redis) {
            processes.forEach(Process::destroyForcibly);
            answer(vertx.close());
        }
    }

    @Test
    void pageShowsTheWholeSource() throws Exception {
        MarkdownPage page = MarkdownPage.read(Path.of("docs/reference/embedding.md"));

        assertThat(page.section("Use the event bus").codeBlocks("java")).containsExactly(Files.readString(SOURCE));
    }

    @Test
    void reactsToItsRunAndExits() throws Exception {
        redis.start();

        assertExits(0, startExample(Map.of()));

        assertThat(log).content().contains(REACTION);
        assertThat(redis.ask("XRANGE", "prices:indexer:history", "-", "+"))
                .containsSubsequence("lock-won", "released", "succeeded");
    }

    @Test
    void reportsTheFailureOfASharedRunOnAnotherNode() throws Exception {
        Promise<Void> firstRun = Promise.promise();
        List<String> queuedBy = new CopyOnWriteArrayList<>();
        AtomicInteger runs = new AtomicInteger();
        EmbeddedNode worker = answer(EmbeddedNode.builder(vertx)
                .redis(redis.start().uri())
                .set("node", "worker")
                .set("namespace", "prices:")
                .set("redis.commandTimeout", "5s")
                .set("defaults.nodes", List.of("worker"))
                .set("jobs.price.whenBusy", "queue")
                .asyncJob("price", run -> runs.incrementAndGet() == 1 ? firstRun.future() : Future.failedFuture("no"))
                .onEvent(event -> {
                    if (event.getString("event").equals("queued")) {
                        queuedBy.add(event.getString("node"));
                    }
                })
                .start());
        eventually("the worker is ready", worker::isReady);
        answer(worker.trigger("price"));
        eventually("the first run has started", () -> runs.get() == 1);
        answer(worker.trigger("price"));

        Process example = startExample(Map.of("COORDINATOR_DEFAULTS_NODES", "worker", "COORDINATOR_NODE", "example"));
        pollSlowly("the example's trigger is queued", () -> queuedBy.contains("example"));
        eventually(
                "both nodes have subscribed",
                () -> redis.ask("PUBSUB", "NUMSUB", "prices:indexer:trigger").contains("2"));
        answer(worker.trigger("price"));
        firstRun.complete();

        assertExits(1, example);
        assertThat(log).content().contains("price: failed").doesNotContain(REACTION);
        assertThat(runs).hasValue(2);
    }

    @Test
    void findsTheFinalReleaseAmongEventsThatPrecedeTheReply() throws Exception {
        assertThat(outcomeAfter(
                        JsonObject.of("event", "queued", "since", 5),
                        JsonObject.of("event", "store-up", "indexer", null),
                        released(4, "succeeded"),
                        released(5, "succeeded").put("indexer", "stock"),
                        released(5, "succeeded").put("source", "exec"),
                        released(6, "interrupted"),
                        released(7, "failed").put("retryInMs", 1000),
                        released(8, "lock-lost").put("abandoned", true)))
                .isEqualTo("lock-lost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'event':'skipped'}", "{'event':'trigger-rejected'}", "{'error':'no decision yet'}"})
    void failsWithoutARunToWaitFor(String reply) {
        JsonObject decision = new JsonObject(reply.replace('\'', '"'));

        assertThatThrownBy(() -> outcomeAfter(decision, released(1, "succeeded")))
                .hasMessageContaining(decision.encode());
    }

    private static JsonObject released(long fence, String outcome) {
        return JsonObject.of("event", "released", "indexer", "price", "source", "eventbus")
                .put("fence", fence)
                .put("outcome", outcome);
    }

    /** Takes the place of the node, which the verticle would start if it were deployed. */
    private Object outcomeAfter(JsonObject decision, JsonObject... events) throws Exception {
        vertx.eventBus().<JsonObject>consumer("indexer.trigger", trigger -> {
            assertThat(trigger.body().getString("id")).isEqualTo("change-1");
            for (JsonObject event : events) {
                vertx.eventBus().publish("indexer.fleet.events", event);
            }
            trigger.reply(decision);
        });
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            Class<? extends VerticleBase> type = loader.loadClass(CLASS).asSubclass(VerticleBase.class);
            VerticleBase verticle = type.getConstructor().newInstance();
            verticle.init(vertx, vertx.getOrCreateContext());
            Future<?> outcome =
                    (Future<?>) type.getMethod("reindex", String.class).invoke(verticle, "change-1");
            return answer(outcome.map(Object::toString));
        }
    }

    private Process startExample(Map<String, String> settings) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        ProcessBuilder example =
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", ClassArchive.JAR + ":" + classes, CLASS);
        example.environment().put("REDIS_URL", redis.uri());
        example.environment().put("COORDINATOR_REDIS_COMMAND_TIMEOUT", "5s");
        example.environment().put("XDG_STATE_HOME", folder.toString());
        example.environment().putAll(settings);
        Process process =
                example.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        processes.add(process);
        return process;
    }

    private void assertExits(int code, Process example) throws Exception {
        assertThat(example.waitFor(2, TimeUnit.MINUTES))
                .as(Files.readString(log))
                .isTrue();
        assertThat(example.exitValue()).as(Files.readString(log)).isEqualTo(code);
    }
}
