package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.StatusPages.unwrapped;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the {@code status} command, the local socket and HTTP give the same status, which includes running jobs
 * that a reload has removed.
 */
@Tag("slow")
final class StatusReportIT {
    private static final String TOKEN = "token-of-the-test";
    private static final String PASSWORD = "hunter2-hunter2";
    private static final String KEPT = """
              price: { command: [reindex, '--password=%s'] }
              stock: { group: catalog, whenBusy: queue }
              feed: { schedule: '0 0 29 2 *' }
            """.formatted(PASSWORD);
    private static final String ALL = KEPT + "  import: { group: catalog }\n  unused: {}\n";

    @TempDir
    Path folder;

    private final RedisProcess redis = new RedisProcess();
    private final List<Node> nodes = new ArrayList<>();

    private record Result(int exitCode, String text) {}

    @AfterEach
    void stop() throws Exception {
        try (redis) {
            redis.start();
            for (Node node : nodes) {
                node.stop();
            }
        }
    }

    @Test
    void statusCommandSocketAndHttpAgreeWhileTheStoreIsUpOrDown() throws Exception {
        Node node = start("web1");
        node.request("price", "t-1");
        ScriptedLauncher.Command failing = node.command("price");
        failing.print("access denied for " + PASSWORD);
        failing.exit(1);
        node.events().first("released", "price");
        assertThat(type(node, "pause feed --for 2d --reason audit").exitCode()).isZero();
        node.request("import", "t-2");
        node.request("stock", "t-3");

        awaitAgreement(node);
        assertThat(report(node).getString("source")).isEqualTo("stores");
        assertThat(unwrapped(page(node, "")))
                .contains("access denied for ***", "behind import on web1 (group catalog)", ": audit");
        assertThat(page(node, "price"))
                .contains("\n  access denied for ***\n")
                .doesNotContain(PASSWORD, TOKEN, "--password");

        redis.kill();
        node.events().first("store-down", null);

        eventually(
                "the node has noticed the outage",
                () -> report(node).getString("source").equals("node"));
        for (String text : List.of(page(node, ""), type(node, "status").text())) {
            assertThat(unwrapped(text))
                    .startsWith("no lock store responds: ")
                    .containsIgnoringWhitespaces("; showing only what node web1 knows")
                    .contains("[store-down")
                    .containsPattern("\nimport +running +- +started on web1 ")
                    .containsPattern("\nfeed +unknown .* for (2 d|47 h): audit");
        }
        assertThat(page(node, "price")).contains("\n  access denied for ***\n");
        assertThat(job(report(node), "import").orElseThrow().getString("holder"))
                .isEqualTo("web1");
        assertThat(stable(new JsonObject(type(node, "status --json").text()).getValue("indexers")))
                .isEqualTo(stable(report(node).getValue("indexers")));
        assertThat(type(node, "status --check").exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cancel import",
                "release import --force",
                "release --group catalog --force",
                "POST /api/cancellations/import",
                "DELETE /api/locks/import"
            })
    void removedJobIsVisibleAndStoppableOnEveryNode(String stop) throws Exception {
        Node runner = start("web1");
        runner.request("import", "t-1");
        ScriptedLauncher.Command run = runner.command("import");
        write("web1", KEPT);
        assertThat(type(runner, "status").text())
                .as("before the reload")
                .containsPattern("\nimport +running .*on web1 ");
        runner.reloader().reload(named -> load("web1"));
        // This node has never had the job.
        Node other = start("web2", KEPT);
        other.request("stock", "t-2");

        for (Node node : List.of(runner, other)) {
            eventually(
                    node.name() + " lists the removed job", () -> isRemoved(report(node)) && isRemoved(overview(node)));
            assertThat(job(report(node), "unused")).isEmpty();
            assertThat(unwrapped(page(node, "")))
                    .containsPattern("\nimport +running .*on web1 .*; not in this configuration\n")
                    .contains("behind import on web1 (group catalog)");
        }
        assertThat(isRemoved(new JsonObject(type(other, "status import --json").text())))
                .isTrue();
        assertThat(type(other, "cancel unused").exitCode()).isEqualTo(64);
        assertThat(type(other, "release group.catalog --force").exitCode()).isEqualTo(64);
        assertThat(other.httpWithToken("POST", "/api/cancellations/unused")).contains("404");

        String[] request = stop.split(" ", 2);
        if (request[1].startsWith("/")) {
            assertThat(other.httpWithToken(request[0], request[1])).contains("\"web1\"");
        } else {
            assertThat(type(other, stop).exitCode()).isZero();
        }
        eventually("the run is asked to stop", () -> run.stopped().isComplete());
        assertThat(unwrapped(type(other, "status").text()))
                .containsPattern("\nimport +stopping .*cancelled .* on web1 ");
        run.exit(143);

        eventually(
                "the group is free", () -> !type(other, "status stock").text().contains("queued"));
        for (Node node : List.of(runner, other)) {
            eventually(
                    node.name() + " no longer lists it",
                    () -> job(report(node), "import").isEmpty()
                            && job(overview(node), "import").isEmpty());
        }
        assertThat(type(other, "status import").exitCode()).isEqualTo(64);
        assertThat(type(other, "cancel import").exitCode()).isEqualTo(64);
    }

    @Test
    void removedJobShowsOnItsNodeWhileTheStoresAreDown() throws Exception {
        Node node = start("web1");
        node.request("import", "t-1");
        write("web1", KEPT);
        node.reloader().reload(named -> load("web1"));
        redis.kill();
        node.events().first("store-down", null);

        eventually(
                "the node's own view has it",
                () -> report(node).getString("source").equals("node") && isRemoved(report(node)));
        assertThat(unwrapped(type(node, "status import").text()))
                .containsPattern("\nimport +running .*on web1 .*; not in this configuration\n");
    }

    private void awaitAgreement(Node node) throws Exception {
        eventually(
                "HTTP and the command agree",
                () -> stable(report(node))
                        .equals(stable(
                                new JsonObject(type(node, "status --json").text()))));
        for (String job : List.of("", "price", "import stock")) {
            assertThat(withoutTimes(page(node, job)))
                    .isEqualTo(withoutTimes(type(node, "status " + job).text()));
        }
    }

    /**
     * Encodes the JSON without the values that change between two reads, and without the command, which only the HTTP
     * response has.
     */
    private static String stable(Object json) {
        return Json.encode(json)
                .replaceAll(",\"command(Line)?\":\"[^\"]*\"", "")
                .replaceAll("\"(at|seenAt|\\w+Ms|renewedMsAgo)\":(\\d+|\"[^\"]*\")", "$1");
    }

    private static String withoutTimes(String text) {
        return text.replace("just now", "0 s ago").replaceAll("\\s+", " ").replaceAll("\\d+ (s|h|d)\\b", "TIME");
    }

    private static boolean isRemoved(JsonObject answer) {
        return job(answer, "import")
                .filter(job -> job.getBoolean("removed", false))
                .isPresent();
    }

    private static Optional<JsonObject> job(JsonObject answer, String name) {
        return answer.getJsonArray("indexers").stream()
                .map(JsonObject.class::cast)
                .filter(job -> job.getString("indexer").equals(name))
                .findFirst();
    }

    private static JsonObject report(Node node) throws Exception {
        return new JsonObject(node.httpWithToken("GET", "/api/status"));
    }

    private static JsonObject overview(Node node) throws Exception {
        return new JsonObject(node.http("GET", "/api/overview").body());
    }

    private String page(Node node, String jobs) throws IOException {
        try (SocketChannel socket = SocketChannel.open(
                UnixDomainSocketAddress.of(folder.resolve(node.name()).resolve("door")))) {
            socket.write(StandardCharsets.UTF_8.encode(("page plain " + jobs).strip() + "\n"));
            String reply = new BufferedReader(Channels.newReader(socket, StandardCharsets.UTF_8)).readLine();
            assertThat(reply).startsWith("ok ");
            return reply.substring("ok ".length()).replace('\t', '\n') + "\n";
        }
    }

    /** Runs a command with the node's current configuration file. */
    private Result type(Node node, String command) {
        StringWriter text = new StringWriter();
        CliEnvironment host = new CliEnvironment(
                SystemBootClock.ofThisHost(), Map.of("COORDINATOR_NODE", node.url()), ScriptedLauncher::new);
        int exitCode = CommandLines.create(named -> load(node.name()), nobody -> 0, host)
                .setOut(new PrintWriter(text, true))
                .setErr(new PrintWriter(text, true))
                .execute(command.split(" "));
        return new Result(exitCode, text.toString());
    }

    private Node start(String name) throws Exception {
        redis.start();
        return start(name, ALL);
    }

    private Node start(String name, String jobs) throws Exception {
        write(name, jobs);
        Node node = new Node(load(name));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }

    private void write(String node, String jobs) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve(node)).resolve("c.yaml"), """
                http: { port: 0, token: %s }
                redis: { waitAfterStart: false, uris: '%s' }
                door: { socket: door }
                lock: { ttl: 110s }
                defaults: { command: ['true'] }
                indexers:
                %s""".formatted(
                        TOKEN, redis.uri(), jobs));
    }

    private Configuration load(String node) throws ConfigurationException {
        return new ConfigurationLoader(Map.of(), folder.resolve(node), List.of(), () -> node).load(Path.of("c.yaml"));
    }
}
