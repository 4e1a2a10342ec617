package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.PhpShop;
import io.github.indexercoordinator.testing.ProcessFinder;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.Signal;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills and restarts real nodes. In an early takeover, the restarted node frees the locks of its dead runs before they
 * expire. The TTL is so long that no run can be repeated without one.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class EarlyTakeoverIT {
    private static final String WORK = "INSERT INTO work SELECT SLEEP(1) FROM work a, work b, work c, work d";
    private static final String LONG_LEASE = "lock: { ttl: 10m, heartbeat: 1m }\n";
    private static final String FREED = "freed the locks";
    private static final String TURNED_OFF = "earlyTakeover is false";

    private final Vertx vertx = Vertx.vertx();
    private final RedisProcess redis = new RedisProcess();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Path folder;
    private String settings = "";
    private List<String> nodeWrapper = List.of();

    EarlyTakeoverIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() throws Exception {
        for (NodeProcess node : nodes) {
            kill(node);
        }
        ProcessFinder.of(folder.toString()).forEach(ProcessHandle::destroyForcibly);
        redis.close();
        answer(vertx.close());
    }

    private void configure(String stores, String jobs) throws IOException {
        Files.writeString(folder.resolve("job"), "echo \"$INDEXER_RUN_ID\" >> \"$1\"; shift; \"$@\"\n");
        settings = stores + "\n" + LONG_LEASE + "defaults: { onInterrupt: repeat, directory: " + folder + " }\njobs:\n"
                + jobs.indent(2);
    }

    private String redisAlone() throws Exception {
        return "redis: { uris: ['" + redis.start().uri() + "'], waitAfterStart: false }";
    }

    @CanIgnoreReturnValue
    private NodeProcess start() throws Exception {
        NodeProcess node = NodeProcess.startThrough(nodeWrapper, "web1", folder, settings);
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    private static void kill(NodeProcess node) throws InterruptedException {
        node.process().destroyForcibly().waitFor();
    }

    /** Starts a job, and waits until the node's record of the run on disk contains the given text. */
    private void run(NodeProcess node, String job, String recorded) throws Exception {
        int earlier = runs(job).size();
        HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/api/triggers/" + job))
                                .header("Authorization", "Bearer " + NodeProcess.TOKEN)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
        awaitRecord(job, earlier + 1, recorded);
    }

    private void awaitRecord(String job, int attempt, String text) throws Exception {
        eventually(job + " has started", () -> runs(job).size() == attempt);
        eventually(job + " is recorded", () -> {
            try {
                return Files.readString(recordFile(job, attempt)).contains(text);
            } catch (NoSuchFileException notYet) {
                return false;
            }
        });
    }

    /**
     * Returns whether the node has recorded a run of the job. Works for a job that does not write its run ids to a
     * file.
     */
    private boolean isRecorded(String job) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("state/indexer-coordinator/active"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.getFileName().toString().contains(".")
                        && Files.readString(file).contains('"' + job + '"')) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException notYet) {
            return false;
        }
    }

    private Path recordFile(String job, int attempt) throws IOException {
        try (Stream<Path> directories = Files.list(folder.resolve("state/indexer-coordinator/active"))) {
            return directories.findFirst().orElse(folder).resolve(runs(job).get(attempt - 1));
        }
    }

    private List<String> runs(String job) throws IOException {
        return Files.exists(folder.resolve(job)) ? Files.readAllLines(folder.resolve(job)) : List.of();
    }

    private void assertLeftToExpire(NodeProcess node, String job, String reason) throws Exception {
        eventually(
                reason,
                () -> node.lastLines(200).stream().anyMatch(line -> line.contains(reason) && line.contains(job)));
        assertThat(redis.command("GET", "indexer_lock:" + job))
                .contains(runs(job).get(runs(job).size() - 1));
    }

    /** Starts a node, and runs a Bash script as a job that does not set {@code earlyTakeover}. */
    private NodeProcess runUnmarked(String stores, String script) throws Exception {
        configure(stores, "unmarked: { command: sh job unmarked bash script }");
        Files.writeString(folder.resolve("script"), script);
        NodeProcess node = start();
        run(node, "unmarked", "unmarked");
        return node;
    }

    private void assertLockOutlastsRestart(String reason) throws Exception {
        NodeProcess restarted = start();
        assertThat(awaitDecision(restarted, "unmarked")).doesNotContain(FREED);
        assertLeftToExpire(restarted, "unmarked", reason);
        assertThat(runs("unmarked")).hasSize(1);
    }

    /** Waits for the log line that says whether the job's lock was freed, and returns it. */
    private static String awaitDecision(NodeProcess node, String job) throws Exception {
        List<String> lines = new ArrayList<>();
        try {
            eventually(
                    "the node has decided about " + job,
                    () -> lines.addAll(node.lastLines(200).stream()
                            .filter(line -> line.contains("indexer=" + job + " "))
                            .filter(line -> line.contains(FREED) || line.contains("no early takeover"))
                            .toList()));
        } catch (AssertionError undecided) {
            throw new AssertionError(String.join("\n", node.lastLines(50)), undecided);
        }
        return lines.get(0);
    }

    private static ServerSocket listen(String address, int port) throws IOException {
        ServerSocket server = new ServerSocket(port, 1, InetAddress.getByName(address));
        server.setSoTimeout(60_000);
        return server;
    }

    private static String connectTo(ServerSocket server) {
        return "exec sleep 600 3<>/dev/tcp/" + server.getInetAddress().getHostAddress() + "/" + server.getLocalPort();
    }

    private void killWhileConnected(NodeProcess node, ServerSocket server) throws Exception {
        Socket connection = server.accept();
        try (connection) {
            kill(node);
        }
    }

    @Test
    void noEarlyTakeoverByDefaultOfARunWithAnotherUsersConnection() throws Exception {
        assumeTrue(ThisUser.isRoot(), "needs root to switch users");
        // Like a node that is not root, this one cannot read another user's open files.
        nodeWrapper = List.of("setpriv", "--bounding-set=-sys_ptrace");
        try (ServerSocket database = listen("127.0.0.1", 0)) {
            killWhileConnected(
                    runUnmarked(redisAlone(), "setpriv --reuid=65534 bash -c '" + connectTo(database) + "'"), database);

            assertLockOutlastsRestart(TURNED_OFF);
        }
    }

    @Test
    void noEarlyTakeoverByDefaultOfARunWithAWebRequest() throws Exception {
        String stores = redisAlone();
        // The node ignores connections to Redis's port, as it does for ports 80 and 443, which a test cannot use.
        try (ServerSocket web = listen("127.0.0.2", redis.port())) {
            killWhileConnected(runUnmarked(stores, connectTo(web)), web);

            assertLockOutlastsRestart(TURNED_OFF);
        }
    }

    @Test
    void noEarlyTakeoverByDefaultOfARunThatConnectedWhileItsNodeStalled() throws Exception {
        try (ServerSocket database = listen("127.0.0.1", 0)) {
            NodeProcess node = runUnmarked(redisAlone(), "until [ -e go ]; do sleep 0.1; done; " + connectTo(database));
            Signal.send("STOP", node.process().pid());
            Files.createFile(folder.resolve("go"));
            database.accept().close();
            kill(node);

            assertLockOutlastsRestart(TURNED_OFF);
        }
    }

    @Test
    void noEarlyTakeoverByDefaultOfARunWithADetachedChild() throws Exception {
        NodeProcess node = runUnmarked(
                redisAlone(),
                "setsid -f env -i sh -c ': >hidden; while sleep 1; do :; done' " + folder + "; sleep 600");
        eventually("the child runs", () -> Files.exists(folder.resolve("hidden")));
        kill(node);

        assertLockOutlastsRestart(TURNED_OFF);
    }

    @Test
    void runRecordFromVersion050AllowsNoEarlyTakeover() throws Exception {
        configure(redisAlone(), "unmarked: { command: sh job unmarked sleep 600, earlyTakeover: true }");
        NodeProcess node = start();
        run(node, "unmarked", "unmarked");
        kill(node);
        Path file = recordFile("unmarked", 1);
        JsonObject record = new JsonObject(Files.readString(file));
        record.remove("optIn");
        Files.writeString(file, record.encode());

        assertLockOutlastsRestart("version 0.5.0");
    }

    @Test
    void documentedIndexCronIsTakenOverEarly() throws Exception {
        MariadbProcess server = MariadbProcess.shared();
        PhpShop shop = PhpShop.open(server, "early_takeover", folder.resolve("shop"));
        // Use TCP, because the node cannot identify database sessions on a Unix socket.
        Path envPhp = shop.root().resolve("app/etc/env.php");
        Files.writeString(
                envPhp,
                Files.readString(envPhp)
                        .replace(server.socket().toString(), "127.0.0.1:" + server.port())
                        .replace("'shop'", "'" + server.user() + "'"));
        settings = LONG_LEASE
                + MarkdownPage.read(Path.of("docs/magento.md"))
                        .section("Choose options")
                        .codeBlocks("yaml")
                        .get(0)
                        .replaceFirst("redis: .*", redisAlone())
                        .replace("/var/www/html", shop.root().toString());
        shop.set("fault-grid_view", "hold");
        shop.change("grid_view", 7);
        NodeProcess first = start();
        eventually("the update is in progress", () -> shop.trace().contains("hold grid_view"));
        eventually("the run is recorded", () -> isRecorded("index_cron"));
        kill(first);
        shop.set("fault-grid_view", "");

        assertThat(awaitDecision(start(), "index_cron")).contains(FREED);
        eventually("the update is repeated", () -> shop.trace().contains("purge grid_7"));
    }

    @Test
    void onlyTheFirstInterruptionOfLocalWorkIsTakenOverEarly() throws Exception {
        try (MariadbProcess other = new MariadbProcess().start()) {
            configure(redisAlone(), """
                    local: { command: sh job local sleep 600, group: heavy }
                    remote: { command: sh job remote env VIA=/usr/bin/ssh sleep 600 }
                    optout: { command: sh job optout sleep 600, earlyTakeover: false }
                    bytcp: { command: sh job bytcp %1$s --no-defaults -utest -h127.0.0.1 -P%2$d -e 'DO SLEEP(600)' }
                    again: { command: sh job again bash first-run-connects, whenBusy: queue }
                    byfile: { command: sh job byfile %1$s --no-defaults -utest -S%3$s -e 'DO SLEEP(600)' }
                    """.formatted(other.client(), other.port(), other.socket()));
            settings = settings.replace("lock: {", "lock: { earlyTakeover: true,");
            Files.writeString(
                    folder.resolve("first-run-connects"),
                    "mkdir begun || exec sleep 600; exec 3<>/dev/tcp/127.0.0.1/" + other.port()
                            + "; until [ -e go ]; do sleep 0.1; done");
            NodeProcess first = start();
            run(first, "again", "cannot inspect");
            Files.createFile(folder.resolve("go"));
            run(first, "again", "again");
            for (String job : List.of("local", "remote", "optout")) {
                run(first, job, job);
            }
            run(first, "bytcp", "cannot inspect");
            run(first, "byfile", "cannot inspect");
            kill(first);

            NodeProcess second = start();
            awaitRecord("local", 2, "local");
            assertLeftToExpire(second, "remote", "its command names ssh");
            assertLeftToExpire(second, "optout", TURNED_OFF);
            assertLeftToExpire(second, "bytcp", "127.0.0.1:" + other.port());
            assertLeftToExpire(second, "byfile", "a Unix socket");
            assertLeftToExpire(second, "again", "127.0.0.1:" + other.port());
            kill(second);

            assertLeftToExpire(start(), "local", "it had been interrupted before");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"MariaDB alone", "MySQL and Redis"})
    void earlyTakeoverKillsTheDeadRunsStatementBeforeRestartingTheRun(String setup) throws Exception {
        boolean alone = setup.endsWith("alone");
        try (MariadbProcess server = (alone ? new MariadbProcess() : MariadbProcess.mysql84()).start();
                MysqlProbe mysql = new MysqlProbe(vertx, server.uri("shop"))) {
            mysql.query("CREATE TABLE work (n INT); INSERT INTO work VALUES (1), (2), (3), (4)");
            String client = server.client() + " --no-defaults -u" + server.user() + " -h127.0.0.1 -P" + server.port();
            Files.writeString(folder.resolve("once"), "mkdir begun && " + client + " shop -e '" + WORK + "'\n");
            configure(
                    "redis: { %s }\nmysql: { uri: '%s' }"
                            .formatted(
                                    alone
                                            ? "topology: none"
                                            : "waitAfterStart: false, uris: ['"
                                                    + redis.start().uri() + "']",
                                    server.uri("shop")),
                    "load: { command: sh job load sh once, earlyTakeover: true }");
            NodeProcess first = start();
            run(first, "load", "client");
            eventually("the statement runs", () -> mysql.runs(WORK));
            kill(first);

            start();
            eventually("the run is repeated", () -> runs("load").size() == 2);

            assertThat(mysql.runs(WORK)).isFalse();
            assertThat(mysql.query("SELECT COUNT(*) FROM work")).isEqualTo("4");
        }
    }
}
