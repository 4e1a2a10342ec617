package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.config.ApplicationLock;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.node.Reloader;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.Signal;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests configuration reloads on a running node. */
@Tag("gate")
final class ReloadIT {
    @TempDir
    Path folder;

    private final RedisProcess redis = new RedisProcess();
    private final SetClock clock = new SetClock("2026-11-30T02:09:30Z");
    private final Map<String, Optional<String>> discovered = new LinkedHashMap<>();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        try (redis) {
            for (Node node : nodes) {
                node.stop();
            }
        }
    }

    @Test
    void reloadLeavesARunningJobAloneAndAppliesToTheQueuedRun() throws Exception {
        Node node = start("indexers: { a: { env: { V: old } }, removed: {} }");
        node.request("a", "1");
        ScriptedLauncher.Command first = node.command("a");

        reload(node, "indexers: { a: { env: { V: new }, whenBusy: queue, group: g }, added: {} }");

        assertThat(node.request("a", "2").getString("event")).isEqualTo("queued");
        assertThat(node.request("added", "1").getString("event")).isEqualTo("lock-won");
        for (String path : List.of("/metrics", "/api/indexers", "/api/locks", "/api/overview", "/api/status")) {
            eventually(path + " lists the current jobs", () -> {
                String body = node.http("GET", path).body();
                return body.contains("\"added\"") && !body.contains("\"removed\"");
            });
        }
        assertThat(first.stopped().isComplete()).isFalse();
        first.exit(0);
        assertThat(node.command("a").command().environment()).containsEntry("V", "new");
        assertThat(redis.command("get", "indexer_lock:group.g")).contains("web1");
    }

    @Test
    void forgottenReloadIsReportedUntilTheNodeReloads() throws Exception {
        Node node = start("jobs: { a: {} }");
        write("jobs: { a: {}, added: {} }");

        clock.set("2026-11-30T02:11:00Z");
        eventually("the edit is listed", () -> !mismatches(node).isEmpty());
        assertThat(mismatches(node).get(0).getMap())
                .containsEntry("subject", "web1")
                .containsEntry("severity", "warning")
                .containsEntry("quiet", true);

        clock.set("2026-11-30T02:21:00Z");
        eventually(
                "the edit is due for a notification",
                () -> !mismatches(node).get(0).getBoolean("quiet"));
        assertThat(node.http("GET", "/api/indexers").body()).doesNotContain("added");

        node.reloader().reload(loader());
        eventually("the problem has ended", () -> mismatches(node).isEmpty());
    }

    @Test
    void drainingNodeReportsNoForgottenReload() throws Exception {
        Node node = start("jobs: { a: { onInterrupt: fail } }");
        node.request("a", "1");
        ScriptedLauncher.Command running = node.command("a");
        write("jobs: { a: {}, added: {} }");
        clock.set("2026-11-30T02:11:00Z");
        eventually("the edit is listed", () -> !mismatches(node).isEmpty());

        Future<Void> stopped = node.undeploy();

        eventually("the problem has ended", () -> mismatches(node).isEmpty());
        running.exit(0);
        eventually("the node has stopped", stopped::isComplete);
    }

    private static List<JsonObject> mismatches(Node node) throws Exception {
        return new JsonObject(node.http("GET", "/api/status").body())
                .getJsonArray("problems", JsonArray.of()).stream()
                        .map(JsonObject.class::cast)
                        .filter(problem -> problem.getString("kind").equals("config-mismatch"))
                        .toList();
    }

    @Test
    void droppedTriggerIsLoggedWithTheReloadedMinInterval() throws Exception {
        Node node = start("jobs: { a: {} }");
        reload(node, "jobs: { a: { minInterval: 10m } }");
        node.request("a", "1");
        node.command("a").exit(0);
        assertThat(node.events().first("released", "a").getString("outcome")).isEqualTo("succeeded");

        try (LogCapture log = new LogCapture("ROOT")) {
            assertThat(node.request("a").getString("reason")).isEqualTo("duplicate");
            eventually(
                    "the log names the setting", () -> log.events().toString().contains("minInterval of 10m"));
        }
        assertThat(node.request("a", "2").getString("event")).isEqualTo("lock-won");
    }

    @Test
    void envFilesAreReadForEachRunAndTheirSecretsAreMasked() throws Exception {
        Node node = start("jobs: { a: { directory: '%s', envFile: [.env, .env.local], env: { C: env } }, b: {} }"
                .formatted(folder));
        Files.writeString(folder.resolve(".env"), "API_KEY=hunter-key\nB=first\nC=first");
        node.request("a", "1");
        assertThat(node.events().first("released", "a").getMap())
                .containsEntry("outcome", "failed")
                .containsEntry("detail", "envFile " + folder.resolve(".env.local") + " does not exist");

        Files.writeString(folder.resolve(".env.local"), "B=local\nC=local");
        node.request("a", "2");
        ScriptedLauncher.Command command = node.command("a");
        command.print("error: hunter-key is not local");
        command.exit(1);
        node.request("b", "1");

        assertThat(command.command().environment())
                .containsAllEntriesOf(Map.of("API_KEY", "hunter-key", "B", "local", "C", "env"));
        assertThat(node.command("b").command().environment()).doesNotContainKey("API_KEY");
        eventually(
                "the failure is stored",
                () -> redis.command("XRANGE", "indexer:history", "-", "+").contains("error: *** is not local"));
    }

    @Test
    void runFailsBeforeItStartsIfTheEnvFileLacksAVariableOfItsLine() throws Exception {
        Node node = start(
                "jobs: { a: { command: 'clean ${CACHE_DIR}/*', directory: '%s', envFile: .env } }".formatted(folder));
        Files.writeString(folder.resolve(".env"), "OTHER=a");
        node.request("a", "1");
        assertThat(node.events().first("released", "a").getMap())
                .containsEntry("outcome", "failed")
                .hasEntrySatisfying(
                        "detail", detail -> assertThat(detail).asString().contains("needs ${CACHE_DIR}"));

        Files.writeString(folder.resolve(".env"), "CACHE_DIR=cache");
        node.request("a", "2");
        assertThat(node.command("a").command().environment()).containsEntry("CACHE_DIR", "cache");
    }

    @Test
    @Tag("slow")
    void reloadFromAPipeWithoutAWriterFails() throws Exception {
        Node node = start("jobs: { a: {} }");
        Path file = folder.resolve("c.yaml");
        Files.delete(file);
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();

        try (LogCapture log = new LogCapture(Reloader.class.getName())) {
            node.reloader().reload(loader());

            assertThat(log.messages(Level.ERROR)).singleElement().asString().contains(file + " does not respond");
        }
        Files.writeString(file, ""); // Unblocks the thread that is still trying to read the pipe.
        assertThat(node.request("a", "1").getString("event")).isEqualTo("lock-won");
    }

    @Test
    void successCodesDecideTheOutcomeAndTheRetry() throws Exception {
        Node node = start("defaults: { successCodes: [24], retries: [1h] }\nindexers: { a: {}, b: {} }");
        node.request("a", "1");
        node.request("b", "1");
        node.command("a").exit(24);
        node.command("b").exit(0);

        assertThat(node.events().first("released", "a").getMap())
                .containsEntry("outcome", "succeeded")
                .containsEntry("exitCode", 24)
                .doesNotContainKey("retryInMs");
        assertThat(node.events().first("released", "b").getMap())
                .containsEntry("outcome", "failed")
                .containsEntry("exitCode", 0)
                .containsKey("retryInMs");
    }

    @Test
    void oneInvalidIncludedFileRejectsTheWholeReload() throws Exception {
        Files.writeString(folder.resolve("a.jobs"), "indexers: { a: {} }");
        Node node = start("include: '*.jobs'");
        Files.writeString(folder.resolve("a.jobs"), "indexers: { a: {}, added: {} }");
        Files.writeString(folder.resolve("b.jobs"), "indexers: { a: {} }");

        reload(node, "include: '*.jobs'");
        eventually(
                "the error is reported",
                () -> node.http("GET", "/api/status").body().contains("b.jobs:1"));
        assertThat(node.http("GET", "/api/indexers/added").statusCode()).isEqualTo(404);

        Files.delete(folder.resolve("b.jobs"));
        reload(node, "include: '*.jobs'");
        assertThat(node.request("added", "1").getString("event")).isEqualTo("lock-won");
    }

    @Test
    void jobRemovedByAReloadFinishesItsRunAndCanBeAddedAgain() throws Exception {
        Node node = start("indexers: { a: {} }");
        node.request("a", "1");
        ScriptedLauncher.Command run = node.command("a");
        reload(node, "");
        reload(node, "indexers: { a: {} }");
        assertThat(node.request("a", "2").getString("reason")).isEqualTo("held");
        reload(node, "");
        assertThat(node.http("GET", "/api/indexers/a").statusCode()).isEqualTo(404);

        run.exit(0);

        assertThat(node.events().first("released", "a").getString("outcome")).isEqualTo("succeeded");
        eventually(
                "its meters are removed",
                () -> !node.http("GET", "/metrics").body().contains("indexer=\"a\""));
        reload(node, "indexers: { a: {} }");
        assertThat(node.request("a", "3").getString("event")).isEqualTo("lock-won");
    }

    @Test
    void noTriggerOrSlotIsLostDuringReloads() throws Exception {
        Node node = start("indexers: { a: {} }");
        node.working(command -> command.exit(0));
        for (int i = 1; i <= 20; i++) {
            node.publish(new JsonObject().put("indexer", "a").put("id", "t" + i).encode());
            reload(node, "indexers: { a: { timeout: " + i + "h }, b: { schedule: '* * * * *' } }");
            assertThat(node.events().await(i, "released", "a")).hasSize(i);
        }
        clock.set("2026-11-30T02:10:00Z");
        reload(node, "indexers: { b: { schedule: '*/5 * * * *' } }");
        assertThat(node.events().first("lock-won", "b").getString("triggerId")).isEqualTo("2026-11-30T02:10Z");
    }

    @Test
    void localSocketKeepsItsLocksAndAcceptsNewJobsAfterAReload() throws Exception {
        Node node = start("door: { socket: door }\nindexers: { a: {} }");
        try (Program holder = new Program(folder.resolve("door"));
                Program other = new Program(folder.resolve("door"))) {
            assertThat(holder.request("lock 0 a")).startsWith("ok");
            reload(node, "door: { socket: door }\nindexers: { b: {} }");
            assertThat(holder.request("held")).startsWith("ok");
            assertThat(other.request("lock 0 b")).startsWith("ok");
            assertThat(redis.command("get", "indexer_lock:b")).contains("web1");
            assertThat(holder.request("unlock")).startsWith("ok");
        }
    }

    @Test
    void discoveryAddsIndexersToABusyNodeButIgnoresFileEdits() throws Exception {
        String magento = "magento: { root: shop, discover: true }\n";
        Node node = start(magento + "indexers: { a: { command: [job] } }");
        node.request("a", "1");
        ScriptedLauncher.Command run = node.command("a");
        write(magento + "indexers: { edited: {} }");
        discovered.put("feed", Optional.empty());

        node.reloader().rediscover(loader());

        assertThat(node.http("GET", "/api/indexers").body())
                .contains("\"a\"", "\"feed\"")
                .doesNotContain("edited");
        assertThat(run.stopped().isComplete()).isFalse();
    }

    @Test
    @Tag("slow")
    void sighupReloadsAndReportsWhatItCouldNotApply() throws Exception {
        NodeProcess node = NodeProcess.start(
                "web1",
                folder,
                "redis: { waitAfterStart: false, uris: '" + redis.start().uri() + "' }\n");
        try {
            node.awaitReady();
            String original = Files.readString(folder.resolve("web1.yaml"));
            sighup(node, original + "indexers: [", status -> status.contains("reload-failed"));
            sighup(
                    node,
                    original + "history: { keep: 1d }\nindexers: { added: {} }",
                    status -> status.contains("restart-required")
                            && status.contains("history.keep")
                            && status.contains("\"added\"")
                            && !status.contains("reload-failed"));
            sighup(
                    node,
                    original,
                    status -> new JsonObject(status).getJsonArray("problems").isEmpty());
        } finally {
            node.process().destroy();
        }
        assertThat(node.awaitExit()).isZero();
    }

    @Test
    @Tag("slow")
    void sighupChangesTheLogLevel() throws Exception {
        NodeProcess node = NodeProcess.start(
                "web1",
                folder,
                "redis: { waitAfterStart: false, uris: '" + redis.start().uri() + "' }\n");
        try {
            node.awaitReady();
            String added = "log: { level: warn }\njobs: { added: { command: ['false'], directory: / } }";
            sighup(node, Files.readString(folder.resolve("web1.yaml")) + added, status -> status.contains("\"added\""));

            redis.command("publish", Fleet.TRIGGERS, "added");

            awaitLogLines(node, 1, "outcome=failed");
            assertThat(node.lastLines(100)).noneMatch(line -> line.contains("msg=lock-won"));
        } finally {
            node.process().destroyForcibly().onExit().join();
        }
    }

    @Test
    void everySighupDuringADrainIsRefusedWithAWarning() throws Exception {
        NodeProcess node =
                NodeProcess.start("web1", folder, """
                redis: { waitAfterStart: false, uris: '%s' }
                stop: { wait: 1m }
                indexers: { a: { command: [sleep, infinity], directory: / } }
                """.formatted(redis.start().uri()));
        try {
            node.awaitReady();
            assertThat(redis.command("publish", Fleet.TRIGGERS, "a")).contains("1");
            awaitLogLines(node, 1, "msg=lock-won");
            node.process().destroy();
            awaitLogLines(node, 1, "msg=\"waiting for the run to finish\" indexer=a");
            for (int sent = 1; sent <= 2; sent++) {
                Signal.send("HUP", node.process().pid());
                awaitLogLines(node, sent, "level=warn msg=\"not reloaded: the node is stopping");
            }
            node.process().destroy();
            assertThat(node.awaitExit()).isZero();
            assertThat(node.lastLines(100)).noneMatch(line -> line.contains("level=error"));
        } finally {
            node.process().destroyForcibly();
        }
    }

    private static void awaitLogLines(NodeProcess node, int count, String text) throws Exception {
        eventually(
                text,
                Duration.ofSeconds(30),
                () -> node.lastLines(100).stream()
                                .filter(line -> line.contains(text))
                                .count()
                        == count);
    }

    private void sighup(NodeProcess node, String yaml, Predicate<String> expected) throws Exception {
        Files.writeString(folder.resolve("web1.yaml"), yaml);
        Signal.send("HUP", node.process().pid());
        URI status = URI.create("http://127.0.0.1:" + node.port() + "/api/status");
        eventually("the status reflects " + yaml, Duration.ofSeconds(30), () -> {
            try (InputStream body = status.toURL().openStream()) {
                return expected.test(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        });
    }

    private Node start(String yaml) throws Exception {
        redis.start();
        write(yaml);
        Node node = new Node(loader().load(Path.of("c.yaml")), clock);
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }

    private void reload(Node node, String yaml) throws IOException {
        write(yaml);
        node.reloader().reload(loader());
    }

    private void write(String yaml) throws IOException {
        Files.writeString(
                folder.resolve("c.yaml"),
                "http: { port: 0, token: test }\nredis: { waitAfterStart: false, uris: '" + redis.uri() + "' }\n"
                        + yaml);
    }

    private ConfigurationLoader loader() {
        return new ConfigurationLoader(
                Map.of(),
                folder,
                List.of(),
                () -> "web1",
                (root, discover) -> new Installation(
                        root,
                        Optional.empty(),
                        "",
                        List.of(),
                        List.of("bin/magento"),
                        discovered,
                        Map.of(),
                        Map.of(),
                        ApplicationLock.ON,
                        List.of(),
                        List.of()));
    }
}
