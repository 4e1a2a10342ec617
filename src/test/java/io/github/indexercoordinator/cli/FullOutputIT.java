package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.Site;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nodes store the output of their runs on disk, and that commands can read it from other servers. */
@Tag("slow")
@ExtendWith(VertxExtension.class)
final class FullOutputIT {
    private static final String JOBS = """
            nightly: { nodes: [web1], command: [seq, "60000"] },
            other: { nodes: [web1], whenBusy: queue, command: [echo, other] },
            secret: { nodes: [web1], command: [sh, -c, 'echo not-a-secret; seq 20000; exit 1'] },
            hanging: { nodes: [web1], command: [sh, -c, 'echo started; exec sleep 600'] }""";
    private static final String SIXTY_THOUSAND_LINES =
            IntStream.rangeClosed(1, 60_000).mapToObj(line -> line + "\n").collect(Collectors.joining());

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path elsewhere;

    private String settings(String stores) {
        return """
                %s
                output: { log: false }
                lock: { minInterval: 0s }
                defaults: { directory: / }
                indexers: { %s }
                """.formatted(stores, JOBS);
    }

    /** Runs a command in this JVM, as if on the server of the given node. */
    private CommandResult type(String node, Path state, String settings, String arguments) throws IOException {
        String own = "node: %s%nhttp: { port: %d, token: not-a-secret }%n".formatted(node, Ports.free());
        Path file = Files.writeString(elsewhere.resolve("c.yaml"), own + settings);
        CliEnvironment host = new CliEnvironment(
                () -> Duration.ofNanos(System.nanoTime()),
                Map.of("XDG_STATE_HOME", state.toString()),
                ScriptedLauncher::new);
        ConfigurationLoader loader = new ConfigurationLoader(Map.of(), elsewhere, List.of(), () -> node);
        return CommandResult.by(CommandLines.create(named -> loader.load(file), configuration -> 0, host), arguments);
    }

    private CommandResult onWeb2(String settings, String arguments) throws IOException {
        return type("web2", elsewhere, settings, arguments);
    }

    private HttpResponse<String> request(NodeProcess node, String method, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + path))
                        .header("Authorization", "Bearer not-a-secret")
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static void assertAllLines(CommandResult logs) {
        assertThat(logs.exitCode()).as(logs.err()).isZero();
        assertThat(logs.out().equals(SIXTY_THOUSAND_LINES))
                .as("all lines, in order")
                .isTrue();
    }

    @Test
    void fullOutputOutlastsAThousandRunsAndARestartOfEveryNode(Vertx vertx) throws Exception {
        try (Site site = new Site("full-output")) {
            site.startRedis();
            // The history stream is kept short, so that the other runs also evict the nightly run from it.
            String settings = settings(
                    "redis: { waitAfterStart: false, uris: ['%s'], commandTimeout: 5s }\nhistory: { maxLength: 100 }"
                            .formatted(site.redis().uri()));
            site.startNodes(settings, "web1", "web2");
            assertThat(onWeb2(settings, "trigger nightly --wait").exitCode()).isZero();
            assertThat(onWeb2(settings, "trigger secret --wait").exitCode()).isOne();
            assertThat(onWeb2(settings, "runs").err())
                    .as("a new fleet is complete")
                    .isEmpty();
            String id = new JsonObject(onWeb2(settings, "runs nightly --json").out()).getString("runId");
            assertThat(site.node("web1").lastLines(100_000)).noneMatch(line -> line.contains("msg=59999"));
            site.stopNodes();
            runOthers(vertx, site, 1_000);
            site.startNodes(settings, "web1", "web2");

            assertAllLines(onWeb2(settings, "logs nightly --full"));

            assertThat(onWeb2(settings, "logs nightly").out()).endsWith("\n59999\n60000\n");
            assertThat(onWeb2(settings, "logs secret --full").out()).startsWith("***\n1\n");
            assertThat(onWeb2(settings, "runs --failed").out())
                    .contains("secret")
                    .doesNotContain("other");
            assertThat(new JsonObject(request(site.node("web2"), "GET", "/api/history?indexer=nightly&since=1h")
                                    .body())
                            .getBoolean("complete"))
                    .isFalse();
            // After a second run, the first run is recorded only on web1's disk.
            assertThat(onWeb2(settings, "trigger nightly --wait").exitCode()).isZero();
            assertAllLines(onWeb2(settings, "logs nightly --full --run=" + id));
            assertDownload(site.node("web2"), id);
            String removed = settings.replaceFirst("nightly: .*\n", "");
            assertAllLines(onWeb2(removed, "logs nightly --full"));
            assertThat(onWeb2(removed, "runs nightly").out()).contains("succeeded");
            assertKilledNode(site, settings);
        }
    }

    /** Runs web1 in this JVM with simulated commands, because 1,000 real ones take minutes on a busy machine. */
    private void runOthers(Vertx vertx, Site site, int count) throws Exception {
        Configuration configuration = new ConfigurationLoader(Map.of(), elsewhere, List.of(), () -> "web1")
                .load(site.folder().resolve("web1.yaml"));
        ScriptedLauncher launcher = new ScriptedLauncher();
        launcher.onStart(command -> {
            command.print("other");
            command.exit(0);
        });
        NodeVerticle node = new NodeVerticle(
                configuration,
                new HostResources(SystemBootClock.ofThisHost(), Clock.systemUTC(), launcher),
                configuration.http().token());
        node.storeRunsIn(site.folder().resolve("state/indexer-coordinator"));
        Semaphore ended = new Semaphore(0);
        vertx.eventBus()
                .<JsonObject>localConsumer(
                        "indexer.events",
                        event -> ended.release(event.body().getString("event").equals("released") ? 1 : 0));
        String deployment = answer(vertx.deployVerticle(node));
        answer(node.connectionsTried());
        for (int run = 0; run < count; run++) {
            vertx.eventBus()
                    .publish(
                            "indexer.trigger",
                            JsonObject.of("indexer", "other", "id", "t" + run).encode());
            assertThat(ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        }
        answer(vertx.undeploy(deployment));
    }

    private void assertDownload(NodeProcess node, String id) throws Exception {
        assertThat(new JsonObject(request(node, "GET", "/api/runs/" + id + "?indexer=nightly")
                                .body())
                        .getJsonArray("events"))
                .hasSize(2);
        StringBuilder text = new StringBuilder();
        JsonObject chunk = JsonObject.of("next", 0);
        while (chunk.containsKey("next")) {
            String path = "/api/runs/" + id + "/full-output?indexer=nightly&offset=" + chunk.getLong("next");
            chunk = new JsonObject(request(node, "GET", path).body());
            assertThat(chunk.getMap()).containsEntry("node", "web1").doesNotContainKey("partial");
            text.append(chunk.getString("text"));
        }
        assertThat(SIXTY_THOUSAND_LINES.contentEquals(text)).isTrue();
    }

    private void assertKilledNode(Site site, String settings) throws Exception {
        Path state = site.folder().resolve("state");
        assertThat(onWeb2(settings, "trigger hanging").exitCode()).isZero();
        eventually("the output is on disk", () -> {
            try (Stream<Path> files = Files.walk(state)) {
                return files.anyMatch(file -> file.toString().matches(".*/hanging/.*\\.out")
                        && file.toFile().length() > 0);
            }
        });
        site.node("web1").process().destroyForcibly().onExit().join();

        CommandResult stored = onWeb2(settings, "logs secret --full");
        assertThat(stored.exitCode()).isEqualTo(ExitCode.PARTIAL.value());
        assertThat(stored.out()).endsWith("\n20000\n");
        assertThat(stored.err()).contains("partial", "web1 did not respond");
        assertThat(onWeb2(settings, "logs hanging").err())
                .contains("web1 did not respond")
                .doesNotContain("Still running", "earlier release");

        site.redis().close();
        CommandResult local = type("web1", state, settings, "logs hanging --full");
        assertThat(local.out()).isEqualTo("started\n");
        assertThat(local.err()).contains("no end was recorded");
        assertThat(local.exitCode()).isEqualTo(ExitCode.PARTIAL.value());
        assertAllLines(type("web1", state, settings, "logs nightly --full"));
    }

    @Test
    void withoutRedisARestartedNodeStillKnowsOutcomesAndOutput(Vertx vertx) throws Exception {
        try (Site site = new Site("full-output")) {
            String uri = MariadbProcess.shared().uri("fulloutput" + site.redis().port());
            new MysqlProbe(vertx, uri).close();
            String settings = settings("redis: { topology: none }\nmysql: { uri: '%s' }".formatted(uri));
            site.startNodes(settings, "web1");
            for (String trigger : List.of("secret --id=a", "secret --id=b", "secret --id=c", "nightly")) {
                assertThat(onWeb2(settings, "trigger --wait " + trigger + nodeOption(site))
                                .exitCode())
                        .isEqualTo(trigger.equals("nightly") ? 0 : 1);
            }
            site.stopNodes();
            site.startNodes(settings, "web1");

            assertThat(onWeb2(settings, "trigger --wait secret --id=a" + nodeOption(site))
                            .exitCode())
                    .isOne();
            assertAllLines(onWeb2(settings, "logs nightly --full" + nodeOption(site)));
            assertThat(onWeb2(settings, "runs secret --failed --json" + nodeOption(site))
                            .out())
                    .hasLineCount(3);
            CommandResult unreachable = onWeb2(settings, "logs nightly --full");
            assertThat(unreachable.exitCode()).isEqualTo(ExitCode.UNAVAILABLE.value());
            assertThat(unreachable.err()).contains("it is on web1");
        }
    }

    private static String nodeOption(Site site) {
        return " --node=http://127.0.0.1:" + site.node("web1").port();
    }
}
