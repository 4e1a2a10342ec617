package io.github.indexercoordinator.project;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.EmbeddedNode;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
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

/** Runs the manual's event bus example as written, alone and beside another node. */
@Tag("gate")
final class EventBusExampleIT {
    private static final Path SOURCE = Path.of("docs/examples/embedding/src/main/java/example/PriceVerticle.java");
    private static final String CLASS = "example.PriceVerticle";
    private static final String REACTION = "warming the cache after run ";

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
    void manualQuotesTheEventBusExample() throws Exception {
        MarkdownPage page = MarkdownPage.read(Path.of("docs/reference/embedding.md"));
        List<String> excerpts = page.section("Use the event bus").codeBlocks("java");

        assertThat(excerpts).singleElement().asString().contains("start()", "indexer.fleet.events", "indexer.trigger");
        assertThat(Files.readString(SOURCE)).contains(excerpts.get(0).replaceAll("(?m)^(?=.)", "    "));
    }

    @Test
    void eventBusExampleReactsToItsRunAndStopsOnASignal() throws Exception {
        redis.start();

        Process example = startExample(Map.of());
        pollSlowly("the example reacts", () -> !reactions().isEmpty());
        example.destroy();

        assertExits(143, example);
        assertThat(reactions()).hasSize(1);
        assertThat(redis.command("XRANGE", "prices:indexer:history", "-", "+"))
                .containsSubsequence("lock-won", "released", reactions().get(0), "succeeded");
    }

    @Test
    void eventBusExampleReactsOnceToEachSuccessOnAnotherNode() throws Exception {
        Promise<Void> firstRun = Promise.promise();
        List<JsonObject> releases = new CopyOnWriteArrayList<>();
        AtomicInteger runs = new AtomicInteger();
        EmbeddedNode worker = answer(EmbeddedNode.builder(vertx)
                .redis(redis.start().uri())
                .set("node", "worker")
                .set("redis.waitAfterStart", false)
                .set("namespace", "prices:")
                .set("redis.commandTimeout", "5s")
                .set("defaults.nodes", List.of("worker"))
                .set("jobs.price.whenBusy", "queue")
                .asyncJob("price", run -> runs.incrementAndGet() == 1 ? firstRun.future() : Future.succeededFuture())
                .onEvent(event -> {
                    if (event.getString("event").equals("released")) {
                        releases.add(event);
                    }
                })
                .start());
        eventually("the worker is ready", worker::isReady);
        answer(worker.trigger("price"));
        eventually("the first run has started", () -> runs.get() == 1);

        startExample(Map.of("COORDINATOR_DEFAULTS_NODES", "worker", "COORDINATOR_NODE", "example"));
        pollSlowly(
                "the example's trigger is decided", () -> !printed("decision: ").isEmpty());
        eventually(
                "both nodes have subscribed",
                () -> redis.command("PUBSUB", "NUMSUB", "prices:indexer:trigger")
                        .contains("2"));
        answer(worker.trigger("price"));
        firstRun.fail("no prices");
        eventually("the shared run has ended", () -> releases.size() == 2);
        JsonObject shared = releases.get(1);
        pollSlowly("the example reacts", () -> reactions().contains(shared.getString("runId")));

        publish(shared.copy().put("runId", "deployment").put("source", "exec").put("scope", "all"));
        publish(shared.copy().put("runId", "other-job").put("indexer", "stock"));
        publish(shared.copy().put("runId", "last"));
        pollSlowly("the last event has arrived", () -> reactions().contains("last"));

        assertThat(reactions()).containsExactly(shared.getString("runId"), "last");
        assertThat(runs).hasValue(2);
    }

    @Test
    void eventBusExampleExitsIfTheNodeCannotStart() throws Exception {
        redis.start();

        assertExits(1, startExample(Map.of("COORDINATOR_LOCK_TTL", "soon")));

        assertThat(log).content().contains("soon");
    }

    private void publish(JsonObject released) throws Exception {
        String channel = "prices:indexer:events:released:" + released.getString("indexer");
        assertThat(redis.command("PUBLISH", channel, released.encode())).isNotEqualTo("0");
    }

    private List<String> reactions() {
        return printed(REACTION);
    }

    /** Returns the lines of the example's output that start with {@code prefix}, without the prefix. */
    private List<String> printed(String prefix) {
        return contentOf(log.toFile())
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    @CanIgnoreReturnValue
    private Process startExample(Map<String, String> settings) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        ProcessBuilder example =
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", ClassArchive.JAR + ":" + classes, CLASS);
        example.environment().put("REDIS_URL", redis.uri());
        example.environment().put("COORDINATOR_REDIS_COMMAND_TIMEOUT", "5s");
        example.environment().put("COORDINATOR_REDIS_WAIT_AFTER_START", "false");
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
