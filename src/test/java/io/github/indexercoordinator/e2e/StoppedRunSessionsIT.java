package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.FaultProxy;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Signal;
import io.github.indexercoordinator.testing.SlowTable;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests stopped runs whose MySQL sessions cannot simply be killed: a session maintains a table, a proxy hides which run
 * owns it, or the node lacks the privilege or the connection.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // each test starts its own server
final class StoppedRunSessionsIT {
    private static final String SLEEP = "DO SLEEP(600)";
    private static final String ENDLESS = "DO BENCHMARK(1000000000000, 1)";
    private static final String OPTIMIZE = "OPTIMIZE TABLE busy";
    private static final String LOCK = " FROM indexer_lock WHERE name = 'indexer_lock:work'";

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Path folder;
    private MariadbProcess server;
    private MysqlProbe mysql;
    private NodeProcess node;
    private String settings;
    private int port;
    private String user = "test";
    private String moreSettings = "";

    StoppedRunSessionsIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
        answer(vertx.close());
    }

    private void startServer(String product) throws Exception {
        server = product.equals("MySQL") ? MariadbProcess.mysql84() : new MariadbProcess();
        started.push(server);
        port = server.start().port();
        mysql = new MysqlProbe(vertx, server.uri("shop"));
    }

    private void startServerBehindProxy() throws Exception {
        startServer("MariaDB");
        FaultProxy proxy = new FaultProxy("127.0.0.1", port);
        started.push(proxy);
        port = proxy.port();
    }

    /** Starts MySQL with an open transaction that blocks {@link #OPTIMIZE} until the test ends. */
    private void startServerWithBlockedTable() throws Exception {
        startServer("MySQL");
        new MysqlProbe(vertx, server.uri("shop")).query("CREATE TABLE busy (n INT); BEGIN; SELECT * FROM busy");
    }

    private void run(String statement, String ttl, String timeout) throws Exception {
        startNodeWithJob(statement, ttl, timeout);
        request("POST", "triggers/work");
    }

    /**
     * Starts a node with a job that sends the statement in its first run only, and then exits with 255, like PHP after
     * a fatal error.
     */
    private void startNodeWithJob(String statement, String ttl, String timeout) throws Exception {
        Files.writeString(folder.resolve("job"), """
                mkdir first || exec mkdir second
                %s --no-defaults -utest -h127.0.0.1 -P%d shop -e '%s'
                exit 255
                """.formatted(server.client(), port, statement));
        settings = """
                redis: { topology: none }
                mysql: { uri: '%s' }
                lock: { ttl: %s, heartbeat: 500ms, killGrace: 1s }
                defaults: { onInterrupt: repeat }
                jobs:
                  work: { command: sh job, directory: %s, timeout: %s, earlyTakeover: true, whenBusy: queue }
                """.formatted(MariadbProcess.uri(port, "shop").replace("test@", user + "@"), ttl, folder, timeout)
                + moreSettings;
        startNode();
    }

    private void startNode() throws Exception {
        NodeProcess next = NodeProcess.start("web1", folder, settings);
        started.push(() -> next.process().destroyForcibly().waitFor());
        next.awaitReady();
        node = next;
    }

    private void crashOnceRecorded(String text) throws Exception {
        Path active = folder.resolve("state/indexer-coordinator/active");
        String runId = mysql.query("SELECT RIGHT(owner, 16)" + LOCK);
        eventually("the node has created " + active, () -> Files.exists(active));
        eventually("the node has recorded " + text, () -> {
            try (Stream<Path> directories = Files.list(active)) {
                Path file = directories.findFirst().orElse(active).resolve(runId);
                return Files.exists(file) && Files.readString(file).contains(text);
            }
        });
        node.process().destroyForcibly().waitFor();
        startNode();
    }

    @CanIgnoreReturnValue
    private String request(String method, String path) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/api/" + path))
                        .header("Authorization", "Bearer " + NodeProcess.TOKEN)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response.body();
    }

    private String command(String name) throws Exception {
        try (CoordinatorProcess command = CoordinatorProcess.start(folder, "-c", "web1.yaml", name)) {
            var unused = command.exitCode();
            return command.out().replaceAll("\\s+", " ");
        }
    }

    private JsonObject status() throws Exception {
        return new JsonObject(request("GET", "status")).getJsonArray("indexers").getJsonObject(0);
    }

    private void awaitMaintenanceWait() throws Exception {
        eventually("status names the session", () -> status().getValue("maintenanceSession") != null);
    }

    private void awaitLog(String text) throws Exception {
        eventually(
                text, Duration.ofMinutes(2), () -> node.lastLines(200).stream().anyMatch(line -> line.contains(text)));
    }

    private boolean isLocked() throws Exception {
        return mysql.query("SELECT owner <> '' AND expires_at > UNIX_TIMESTAMP(NOW(6)) * 1000000" + LOCK)
                .equals("1");
    }

    private long expiry() throws Exception {
        return Long.parseLong(mysql.query("SELECT expires_at" + LOCK));
    }

    private void awaitSecondRun() throws Exception {
        request("POST", "triggers/work");
        eventually("the next run starts", () -> Files.exists(folder.resolve("second")));
    }

    @ParameterizedTest
    @CsvSource({"MariaDB, timeout", "MySQL, cancel"})
    void lockIsRenewedUntilTableMaintenanceHasEnded(String product, String cause) throws Exception {
        startServer(product);
        SlowTable table = new SlowTable(mysql, 99_000);
        run("OPTIMIZE TABLE big", "10m", cause.equals("timeout") ? "1s" : "1h");
        table.awaitRebuild();
        if (cause.equals("cancel")) {
            request("POST", "cancellations/work");
        }

        awaitMaintenanceWait();
        long first = expiry();
        eventually("the lease is renewed", () -> expiry() > first);
        eventually("the lock is released", Duration.ofMinutes(2), () -> !isLocked());

        assertThat(table.isRebuilding()).isFalse();
        table.assertIntact();
        awaitLog(cause.equals("timeout") ? "timed-out" : "lock-lost");
    }

    /** While the routine runs, the process list shows its definer's user and host instead of the job's. */
    private void createRoutinesOfAnotherAccount() throws Exception {
        mysql.query("CREATE USER admin@'%'; GRANT ALL ON shop.* TO admin@'%'");
        mysql.query("CREATE TABLE stock (n INT); INSERT INTO stock VALUES (1)");
        mysql.query("CREATE DEFINER = admin@'%' PROCEDURE work() " + ENDLESS);
        mysql.query("CREATE DEFINER = admin@'%' TRIGGER log AFTER UPDATE ON stock FOR EACH ROW " + ENDLESS);
    }

    @ParameterizedTest
    @CsvSource({"MariaDB, CALL work()", "MySQL, CALL work()", "MariaDB, UPDATE stock SET n = 2"})
    void sessionInAnotherAccountsRoutineIsKilledBeforeTheRelease(String product, String statement) throws Exception {
        startServer(product);
        createRoutinesOfAnotherAccount();
        run(statement, "10m", "1h");
        eventually("the routine runs", () -> mysql.runs(ENDLESS));

        request("POST", "cancellations/work");

        eventually("the lock is released", () -> !isLocked());
        assertThat(mysql.runs(ENDLESS)).isFalse();
    }

    @Test
    void restartedNodeKillsTheSessionInAnotherAccountsRoutine() throws Exception {
        startServer("MariaDB");
        createRoutinesOfAnotherAccount();
        run("CALL work()", "10m", "1h");
        eventually("the routine runs", () -> mysql.runs(ENDLESS));

        crashOnceRecorded("client");

        eventually("the run is repeated", () -> Files.exists(folder.resolve("second")));
        assertThat(mysql.runs(ENDLESS)).isFalse();
    }

    @Test
    void forcedReleaseEndsTheWaitForTableMaintenance() throws Exception {
        startServer("MySQL");
        SlowTable table = new SlowTable(mysql, 99_000);
        run("REPAIR TABLE big", "10m", "1s");
        awaitMaintenanceWait();

        request("DELETE", "locks/work?now=true");

        awaitSecondRun();
        assertThat(table.isRebuilding()).isTrue();
    }

    @Test
    void restartedNodeSparesTableMaintenanceAndKeepsTheLock() throws Exception {
        startServer("MySQL");
        SlowTable table = new SlowTable(mysql, 99_000);
        run("OPTIMIZE TABLE big", "10m", "1h");
        table.awaitRebuild();

        crashOnceRecorded("client");

        table.assertIntact();
        awaitLog("no early takeover");
        assertThat(isLocked()).isTrue();
    }

    @Test
    void stoppedRunBehindAMysqlProxyKeepsItsLockUntilItExpires() throws Exception {
        startServerBehindProxy();
        run(SLEEP, "10s", "1h");
        eventually("the statement runs", () -> mysql.runs(SLEEP));
        request("POST", "cancellations/work");
        long expiry = expiry();

        awaitSecondRun();

        assertThat(Files.getLastModifiedTime(folder.resolve("second")).toMillis())
                .as("the node's lease ends slightly before the store's")
                .isGreaterThan(expiry / 1000 - 2000);
    }

    @Test
    void runThatEndsByItselfBehindAMysqlProxyIsReleased() throws Exception {
        startServerBehindProxy();
        run("DO SLEEP(2)", "10m", "1h");
        eventually("the statement runs", () -> mysql.runs("SLEEP"));

        awaitSecondRun();

        assertThat(command("doctor")).contains("cannot identify", "until the lease expires");
    }

    @Test
    void restartedNodeBehindAMysqlProxyDoesNotTakeOverEarly() throws Exception {
        startServerBehindProxy();
        run(SLEEP, "10m", "1h");
        eventually("the statement runs", () -> mysql.runs(SLEEP));

        crashOnceRecorded("cannot identify");

        awaitLog("no early takeover");
        assertThat(isLocked()).isTrue();
    }

    /**
     * Simulates a network partition, in which MySQL keeps the sessions of lost clients, with an endless statement,
     * which keeps its session alive after the client has exited.
     */
    @ParameterizedTest
    @CsvSource({"MariaDB, kept", "MariaDB, removed", "MySQL, kept"})
    void returningNodeKillsTheSessionOfARunWhoseLeaseHasExpired(String product, String job) throws Exception {
        startServer(product);
        mysql.query("CREATE USER node@'127.0.0.1'; GRANT ALL ON *.* TO node@'127.0.0.1'");
        mysql.query("CREATE TABLE stock (n INT PRIMARY KEY); INSERT INTO stock VALUES (1)");
        user = "node";
        run("BEGIN; UPDATE stock SET n = 2; DO BENCHMARK(1000000000000, 1)", "6s", "1h");
        eventually("the statement runs", () -> mysql.runs("BENCHMARK"));

        mysql.query("ALTER USER node@'127.0.0.1' ACCOUNT LOCK");
        eventually("the node has lost MySQL and its lease", () -> {
            killSessionsOf("node");
            return node.lastLines(200).toString().contains("statements may");
        });
        if (job.equals("removed")) {
            Path file = folder.resolve("web1.yaml");
            Files.writeString(file, Files.readString(file).replace("  work:", "  other:"));
            Signal.send("HUP", node.process().pid());
            awaitLog("configuration reloaded");
        } else {
            awaitLog("its lock has expired");
        }
        assertThat(mysql.runs("BENCHMARK")).isTrue();
        mysql.query("ALTER USER node@'127.0.0.1' ACCOUNT UNLOCK");

        eventually("the session is killed", () -> !mysql.runs("BENCHMARK"));
        assertThat(mysql.query("SELECT n FROM stock FOR UPDATE")).isEqualTo("1");
    }

    private void killSessionsOf(String account) throws Exception {
        String ids = mysql.query("SELECT COALESCE(GROUP_CONCAT(ID), '') FROM information_schema.PROCESSLIST"
                + " WHERE USER = '" + account + "'");
        for (String id : ids.split(",", -1)) {
            // The session may have ended by itself.
            var unused = catchThrowable(() -> mysql.query("KILL " + id));
        }
    }

    private void assertStoredAndStillLocked(String outcome) throws Exception {
        JsonObject job = status();
        assertThat(job.getJsonObject("lastRun").getString("outcome")).isEqualTo(outcome);
        assertThat(job.getBoolean("stopping")).isTrue();
        assertThat(isLocked()).isTrue();
    }

    private void awaitCleanExitAndRestart() throws Exception {
        assertThat(node.awaitExit()).isZero();
        startNode();
        assertThat(request("GET", "status")).doesNotContain("node-crashed");
    }

    @ParameterizedTest
    @CsvSource({"USAGE", "PROCESS"})
    void runResultIsStoredAtOnceIfItsMysqlSessionCannotBeKilled(String privilege) throws Exception {
        startServer("MariaDB");
        mysql.query("CREATE USER poor@'127.0.0.1'; GRANT ALL ON shop.* TO poor@'127.0.0.1'");
        mysql.query("GRANT " + privilege + " ON *.* TO poor@'127.0.0.1'");
        user = "poor";
        run("DO BENCHMARK(1000000000000, 1)", "10m", "2s");

        eventually("the result is stored", () -> status().encode().contains("timed-out"));

        assertStoredAndStillLocked("timed-out");
    }

    @ParameterizedTest
    @CsvSource({"0s", "1h"})
    void nodeThatExitsDuringMaintenanceStoresAndNotifiesTheTimeout(String stopWait) throws Exception {
        startServerWithBlockedTable();
        NotificationSink sink = new NotificationSink();
        started.push(sink);
        moreSettings =
                "stop: { wait: %s }\nnotify: { targets: [webhook: '%s'] }\n".formatted(stopWait, sink.url("/hook"));
        run(OPTIMIZE, "10m", "2s");
        awaitMaintenanceWait();

        node.process().destroy();
        if (stopWait.equals("1h")) {
            long first = expiry();
            eventually("the lease is renewed well beyond killGrace", () -> expiry() > first + 4_000_000);
            node.process().destroy();
        }

        awaitCleanExitAndRestart();
        assertStoredAndStillLocked("timed-out");
        eventually(
                "the failure is notified",
                () -> sink.requests("/hook").toString().contains("failing"));
    }

    @Test
    void execWaitsForTableMaintenanceUntilASecondSignal() throws Exception {
        startServerWithBlockedTable();
        startNodeWithJob(OPTIMIZE, "10m", "1h");
        try (CoordinatorProcess exec =
                CoordinatorProcess.start(folder, "-c", "web1.yaml", "exec", "work", "--", "sh", "job")) {
            eventually("the statement runs", () -> mysql.runs(OPTIMIZE));
            exec.signal("TERM");
            awaitMaintenanceWait();
            long first = expiry();
            eventually("the lease is renewed", () -> expiry() > first);

            exec.signal("TERM");

            assertThat(exec.exitCode()).isEqualTo(143);
        }
        eventually("the wait has ended", () -> status().getValue("maintenanceSession") == null);
        assertStoredAndStillLocked("failed");
    }

    @Test
    void exitingNodeStoresTheResultOfASocketExecThatAwaitsTableMaintenance() throws Exception {
        startServerWithBlockedTable();
        moreSettings = "door: { socket: %s }\n".formatted(folder.resolve("door.sock"));
        startNodeWithJob(OPTIMIZE, "10m", "1h");
        String launcher =
                Path.of("scripts/indexer-coordinator").toAbsolutePath().toString();
        // The launcher reads the configuration beside the jar.
        Files.copy(
                folder.resolve("web1.yaml"),
                Files.createDirectory(folder.resolve("conf")).resolve("coordinator.yaml"));
        ProcessBuilder call =
                new ProcessBuilder(launcher, "exec", "work", "--", "sh", "job").directory(folder.toFile());
        call.environment()
                .put(
                        "COORDINATOR_JAR",
                        Files.copy(ClassArchive.JAR, folder.resolve("copy.jar")).toString());
        Process exec = call.start();
        started.push(() -> exec.destroyForcibly().waitFor());
        eventually("the statement runs", () -> mysql.runs(OPTIMIZE));
        Signal.send("TERM", exec.pid());
        awaitMaintenanceWait();

        node.process().destroy();

        awaitCleanExitAndRestart();
        assertStoredAndStillLocked("failed");
    }
}
