package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.compatibility.TestStores;
import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.guard.CommandLauncher;
import io.github.indexercoordinator.guard.GuardLauncher;
import io.github.indexercoordinator.guard.GuardTools;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.node.Reloader;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests jobs that run a Java handler instead of a command, on embedded nodes. */
@Tag("slow")
final class JobHandlerIT {
    private static final String JOB = "indexers: { report: { command: [], minInterval: 0s, onInterrupt: repeat } }\n";
    private static final String SHORT_LEASE = "lock: { ttl: 8s, heartbeat: 1s, killGrace: 1s }\n";

    @AutoClose
    private final TestStores stores = new TestStores();

    private final List<Vertx> applications = new ArrayList<>();
    private final List<JsonObject> events = new CopyOnWriteArrayList<>();
    private final List<Call> calls = new CopyOnWriteArrayList<>();

    /** Ignores stop requests, and completes only when the test completes the call's result. */
    private final JobHandler manual = context -> {
        Call call = new Call(context, Promise.promise());
        calls.add(call);
        return call.result().future();
    };

    @TempDir
    private Path folder;

    private record Call(JobContext context, Promise<Void> result) {}

    private record Application(Vertx vertx, EmbeddedNode node, Path file) {
        @CanIgnoreReturnValue
        String trigger(String job) {
            JsonObject decision = answer(vertx.eventBus().<JsonObject>request("indexer.trigger", job))
                    .body();
            String event = decision.getString("event");
            return event.equals("lock-won") ? event : event + " " + decision.getString("reason");
        }
    }

    @AfterEach
    void closeApplications() {
        calls.forEach(call -> call.result().tryComplete());
        applications.forEach(vertx -> answer(vertx.close()));
    }

    @Test
    void handlerFailuresAreRetriedAndReportedWithMaskedOutput() throws Exception {
        List<JobContext> attempts = new CopyOnWriteArrayList<>();
        JobHandler flaky = context -> {
            attempts.add(context);
            context.log("first\nlogin with s3cr3t-password");
            return switch (context.attempt()) {
                case 1 -> throw new IllegalStateException("thrown");
                case 2 -> Future.failedFuture("refused");
                default -> Future.succeededFuture();
            };
        };
        String job = """
                indexers:
                  report: { command: [], retries: [1s, 1s], successCodes: [1], env: { PASSWORD: s3cr3t-password } }
                """;
        try (LogCapture log = new LogCapture(EmbeddedNode.class)) {
            Application app = start("app", stores.yaml(Setup.REDIS) + job, Map.of("report", flaky));
            assertThat(log.messages(Level.WARN)).noneMatch(message -> message.contains("handler"));
            assertThat(app.trigger("report")).isEqualTo("lock-won");
        }

        eventually("three runs end", () -> events("released").size() == 3);
        List<JsonObject> runs = events("released");
        assertThat(runs).map(run -> run.getString("outcome")).containsExactly("failed", "failed", "succeeded");
        assertThat(runs.get(0).encode())
                .contains("first\\nlogin with ", "IllegalStateException: thrown")
                .doesNotContain("s3cr3t");
        assertThat(runs.get(1).encode()).contains("refused");
        JobContext last = attempts.get(2);
        assertThat(last.job()).isEqualTo("report");
        assertThat(last.runId()).isEqualTo(runs.get(2).getString("runId"));
        assertThat(last.fencingToken()).isEqualTo(runs.get(2).getLong("fence"));
        assertThat(last.holdsLease()).isFalse();
    }

    @Test
    void nodeWithoutTheHandlerLeavesRunsToANodeWithTheHandler() throws Exception {
        String yaml = stores.yaml(Setup.REDIS) + JOB;
        Application plain = start("plain", yaml, Map.of());
        pollSlowly(
                "the node knows that it is alone",
                () -> command(plain, 0, "status").contains("plain"));
        assertThat(plain.trigger("report")).isEqualTo("skipped not-eligible");
        assertThat(command(plain, 69, "trigger", "--slot=24h", "report"))
                .contains("run its crontab line", "Java application");
        assertThat(command(plain, 0, "status", "--json")).doesNotContain("no-nodes", "missed-run");

        start("app", yaml, Map.of("report", context -> Future.succeededFuture()));
        pollSlowly(
                "the second node has joined", () -> command(plain, 0, "status").contains("app"));
        command(plain, 0, "trigger", "--slot=24h", "--wait", "report");
        assertThat(plain.trigger("report")).isEqualTo("queued nodes");

        eventually("both triggers have run", () -> events("released").size() == 2);
        assertThat(events("lock-won")).map(won -> won.getString("node")).containsExactly("app", "app");
        assertThat(command(plain, 0, "exec", "report", "--", "echo", "by hand")).contains("by hand");
    }

    @Test
    void blockingHandlerKeepsItsLeaseAfterATimeout() throws Exception {
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        List<Boolean> onWorker = new CopyOnWriteArrayList<>();
        JobHandler blocking = context -> {
            Future<?> result = manual.run(context);
            context.stopRequested().onSuccess(stop -> {
                applications.get(0).timer(1).onSuccess(due -> onWorker.add(Context.isOnWorkerThread()));
                unblock.join();
            });
            applications.get(0).timer(1).onSuccess(due -> {
                onWorker.add(Context.isOnWorkerThread());
                unblock.join();
            });
            unblock.join();
            return result;
        };
        String job = "indexers: { report: { command: [], timeout: 1s } }\n";
        Application app = start("app", shortLease(Setup.REDIS) + job, Map.of("report", blocking));
        try {
            app.trigger("report");
            Call call = call(0);
            eventually("the handler is asked to stop", call.context().stopRequested()::isComplete);
            awaitHeartbeats(4);
            assertThat(call.context().holdsLease()).isTrue();
            assertThat(onWorker).containsOnly(true);
            assertThat(events("released")).isEmpty();
        } finally {
            unblock.complete(null);
        }
        eventually("the callback of the stop request has run", () -> onWorker.size() == 2);
        assertThat(onWorker).containsOnly(true);
        call(0).result().complete();
        assertThat(awaitOutcome()).isEqualTo("timed-out");
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "BOTH"})
    void cancelledHandlerKeepsItsLockUntilItCompletes(Setup setup) throws Exception {
        Application app = start("app", shortLease(setup) + JOB, Map.of("report", manual));
        app.trigger("report");
        Call call = call(0);

        command(app, 0, "cancel", "report");
        answer(call.context().stopRequested());
        awaitHeartbeats(10);
        assertThat(call.context().holdsLease()).isTrue();
        assertThat(lockOwner()).startsWith("revoked:app:");
        if (setup == Setup.BOTH) {
            assertThat(stores.mysql().query("SELECT owner FROM indexer_lock WHERE name LIKE '%:report'"))
                    .isEqualTo(lockOwner());
        }
        call.result().complete();

        assertThat(awaitOutcome()).isEqualTo("lock-lost");
        assertThat(events("lock-lost")).hasSize(1);
        assertThat(app.trigger("report")).isEqualTo("lock-won");
    }

    @Test
    void cancelledHandlerKeepsItsLockThroughAnOutageOfOneStore() throws Exception {
        String yaml = shortLease(Setup.BOTH) + JOB;
        try (FaultProxy network =
                new FaultProxy("127.0.0.1", stores.redisServer().port())) {
            String proxied = yaml.replace(":" + stores.redisServer().port(), ":" + network.port());
            Application app = start("app", proxied, Map.of("report", manual));
            app.trigger("report");
            JobContext context = call(0).context();
            command(app, 0, "cancel", "report");
            answer(context.stopRequested());

            network.refuse(true);
            network.reset();
            eventually(
                    "the lock expires in Redis",
                    () -> stores.redis()
                            .command("EXISTS", "indexer_lock:report")
                            .equals("0"));
            network.refuse(false);
            eventually("Redis has the lock again", () -> lockOwner().contains("app:") || !context.holdsLease());
            awaitHeartbeats(4);

            assertThat(context.holdsLease()).isTrue();
            call(0).result().complete();
            assertThat(awaitOutcome()).isEqualTo("lock-lost");
        }
    }

    @Test
    void forcedReleaseEndsTheLeaseAndTheHandlerIsNotCalledTwice() throws Exception {
        Application app = start("app", shortLease(Setup.REDIS) + JOB, Map.of("report", manual));
        app.trigger("report");
        Call first = call(0);
        command(app, 0, "cancel", "report");
        answer(first.context().stopRequested());

        try (LogCapture log = new LogCapture("indexer.output")) {
            // Repeated, because a renewal that is in flight restores the key.
            eventually("the lease is lost", () -> {
                stores.redis().command("DEL", "indexer_lock:report");
                return !first.context().holdsLease();
            });
            eventually("the run is abandoned", () -> !log.messages(Level.ERROR).isEmpty());
        }
        eventually(
                "a trigger is left to other nodes", () -> app.trigger("report").equals("queued nodes"));
        pollSlowly("the fleet reports it", () -> command(app, 0, "status").contains(", which has no command"));
        assertThat(calls).hasSize(1);

        first.result().complete();
        assertThat(call(1).context().fencingToken())
                .isGreaterThan(first.context().fencingToken());
        assertThat(events("released")).isEmpty();
    }

    @Test
    void isolatedHandlerLosesItsLeaseBeforeTheOtherNodeStarts() throws Exception {
        String yaml = shortLease(Setup.REDIS) + JOB;
        try (FaultProxy network =
                new FaultProxy("127.0.0.1", stores.redisServer().port())) {
            String proxied = yaml.replace(":" + stores.redisServer().port(), ":" + network.port());
            Application isolated = start("isolated", proxied, Map.of("report", manual));
            Promise<Boolean> firstHeldLease = Promise.promise();
            start("other", yaml, Map.of("report", context -> {
                firstHeldLease.tryComplete(calls.get(0).context().holdsLease());
                return manual.run(context);
            }));
            isolated.trigger("report");
            JobContext first = call(0).context();
            assertThat(first.holdsLease()).isTrue();

            network.refuse(true);
            network.reset();

            answer(first.stopRequested());
            assertThat(first.holdsLease()).isFalse();
            assertThat(answer(firstHeldLease.future())).isFalse();
            assertThat(call(1).context().attempt()).isEqualTo(2);
            answer(isolated.node().close());
            assertThat(events("released")).isEmpty();
        }
    }

    @Test
    void closeAbandonsAHandlerThatIgnoresItsTimeoutAndLeavesTheLockToExpire() throws Exception {
        String job = "lock: { killGrace: 500ms }\nindexers: { report: { command: [], timeout: 1s } }\n";
        Application app = start("app", stores.yaml(Setup.REDIS) + job, Map.of("report", manual));
        app.trigger("report");
        answer(call(0).context().stopRequested());

        answer(app.node().close());

        assertThat(call(0).context().holdsLease()).isFalse();
        assertThat(lockOwner()).startsWith("app:");
        assertThat(events("released")).isEmpty();
    }

    @Test
    void closeReleasesTheLockOfAHandlerThatStops() throws Exception {
        String yaml = stores.yaml(Setup.REDIS) + "lock: { killGrace: 20s }\n" + JOB;
        Application app = start("app", yaml, Map.of("report", JobContext::stopRequested));
        app.trigger("report");

        answer(app.node().close());

        assertThat(stores.redis().outcome("report")).isEqualTo("interrupted");
        assertThat(stores.redis().command("EXISTS", "indexer_lock:report")).isEqualTo("0");
    }

    @Test
    void handlerForAnUnknownJobOrAJobWithACommandFailsStartup() {
        String yaml = "redis: { topology: none }\nindexers: { report: { command: [make] } }\n";

        assertThatThrownBy(() -> start("app", yaml, Map.of("report", manual, "export", manual)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("\"export\" has a handler, but is not configured")
                .hasMessageContaining("\"report\" has a handler, but also a command");
    }

    @Test
    void commandFromAReloadReplacesTheHandlerForLaterRuns() throws Exception {
        Path file = configuration("app", "redis: { topology: none }\ndefaults: { directory: . }\n" + JOB);
        Vertx vertx = application();
        BootClock clock = SystemBootClock.ofThisHost();
        CommandLauncher commands = new GuardLauncher(GuardTools.find(), clock);
        HostResources host = new HostResources(
                clock, Clock.systemUTC(), new HandlerLauncher(vertx, Map.of("report", manual), commands, clock));
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "app");
        NodeVerticle node = new NodeVerticle(loader.load(file), host, new Secret("not-a-secret"));
        answer(vertx.deployVerticle(node));
        answer(vertx.eventBus().request("indexer.trigger", "report"));
        Call running = call(0);

        Files.writeString(file, Files.readString(file).replace("command: []", "command: ['false'], whenBusy: queue"));
        try (LogCapture log = new LogCapture("ROOT")) {
            new Reloader(node, Clock.systemUTC()).reload(loader);
            assertThat(log.messages(Level.WARN)).anyMatch(message -> message.contains("also a command"));
        }
        assertThat(running.context().stopRequested().isComplete()).isFalse();
        answer(vertx.eventBus().request("indexer.trigger", "report"));
        running.result().complete();

        eventually("both runs end", () -> events("released").size() == 2);
        assertThat(events("released")).map(run -> run.getString("outcome")).containsExactly("succeeded", "failed");
        assertThat(calls).hasSize(1);
    }

    private String shortLease(Setup setup) throws Exception {
        return stores.yaml(setup).replace("commandTimeout: 5s", "commandTimeout: 3s") + SHORT_LEASE;
    }

    @CanIgnoreReturnValue
    private Application start(String name, String yaml, Map<String, JobHandler> handlers) throws Exception {
        Path file = configuration(name, yaml);
        Vertx vertx = application();
        return new Application(vertx, answer(EmbeddedNode.start(vertx, file, handlers)), file);
    }

    private Vertx application() {
        Vertx vertx = Vertx.vertx();
        applications.add(vertx);
        vertx.eventBus().<JsonObject>consumer("indexer.events", event -> events.add(event.body()));
        return vertx;
    }

    private Path configuration(String name, String yaml) throws Exception {
        return Files.writeString(folder.resolve(name + ".yaml"), yaml + """
                node: %s
                http: { port: %d, token: not-a-secret }
                stop: { wait: 200ms }
                """.formatted(name, Ports.free()));
    }

    @CanIgnoreReturnValue
    private String command(Application app, int exitCode, String... arguments) throws Exception {
        String[] line = Stream.concat(Stream.of("-c", app.file().toString()), Stream.of(arguments))
                .toArray(String[]::new);
        try (CoordinatorProcess process = CoordinatorProcess.start(folder, line)) {
            assertThat(process.exitCode())
                    .as(() -> process.out() + process.err())
                    .isEqualTo(exitCode);
            return process.out() + process.err();
        }
    }

    private Call call(int index) throws Exception {
        eventually("the handler is called", () -> calls.size() > index);
        return calls.get(index);
    }

    private void awaitHeartbeats(int count) throws Exception {
        int before = events("heartbeat").size();
        eventually("the lease is renewed", () -> events("heartbeat").size() >= before + count);
    }

    private String awaitOutcome() throws Exception {
        eventually("the run ends", () -> !events("released").isEmpty());
        return events("released").get(0).getString("outcome");
    }

    private String lockOwner() throws Exception {
        return stores.redis().command("GET", "indexer_lock:report");
    }

    private List<JsonObject> events(String name) {
        return events.stream()
                .filter(event -> name.equals(event.getString("event")))
                .toList();
    }
}
