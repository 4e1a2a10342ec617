package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the guarantees that apply from the acquisition of a lock to its release, for each kind of holder. Uses real
 * processes and stores.
 */
@Tag("slow")
@Timeout(180)
final class LeasedWorkContractIT extends LocalSocketSite {
    private static final String KEY = "indexer_lock:price";
    /** No heartbeat is due during a test. */
    private static final String RARE_HEARTBEATS = "lock: { ttl: 30m, heartbeat: 5m, killGrace: 1s }";

    private static final String FREQUENT_HEARTBEATS = "lock: { ttl: 30s, heartbeat: 200ms, killGrace: 1s }";
    private static final String WORK = "echo $PPID >guard; touch started; until [ -e finish ]; do sleep 0.05; done";
    private static final String STATEMENT = "INSERT INTO work SELECT seq + SLEEP(0.05) FROM seq_1_to_4000";

    enum HolderKind {
        JOB,
        EXEC,
        RELAYED_EXEC,
        SOCKET_LOCK
    }

    @ParameterizedTest
    @EnumSource
    void holderRenewsWhenTheStoreReconnectsAndReleasesAtTheEnd(HolderKind kind) throws Exception {
        startNode(RARE_HEARTBEATS);
        Process caller = begin(kind, WORK);
        String owner = redis.command("GET", KEY);
        assertThat(owner).startsWith("web1:");
        redis.kill();
        redis.start();
        eventually("the lock is restored", () -> redis.command("GET", KEY).equals(owner));
        Files.createFile(folder.resolve("finish"));
        assertThat(released()).contains("\"outcome\":\"succeeded\"").doesNotContain("killedChildren");
        assertThat(redis.command("EXISTS", KEY)).isEqualTo("0");
        assertThat(caller.waitFor()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void lostLeaseStopsTheWorkAndKeepsTheNewHoldersLock(HolderKind kind) throws Exception {
        startNode(FREQUENT_HEARTBEATS);
        Process caller = begin(
                kind,
                kind == HolderKind.SOCKET_LOCK ? "touch started; while door held; do sleep 0.05; done; exit 76" : WORK);
        redis.command("SET", KEY, "other");
        assertThat(released()).contains("\"outcome\":\"lock-lost\"");
        assertThat(redis.command("GET", KEY)).isEqualTo("other");
        assertThat(caller.waitFor()).isEqualTo(kind == HolderKind.JOB ? 0 : 76);
    }

    @ParameterizedTest
    @EnumSource(names = {"JOB", "EXEC", "RELAYED_EXEC"})
    void stoppedGuardDoesNotKeepTheLock(HolderKind kind) throws Exception {
        startNode(FREQUENT_HEARTBEATS);
        Process caller = begin(kind, WORK);
        Signal.send(
                "STOP", Long.parseLong(Files.readString(folder.resolve("guard")).strip()));
        Files.createFile(folder.resolve("finish"));
        assertThat(released()).contains("\"outcome\":\"succeeded\"");
        assertThat(caller.waitFor()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"JOB", "EXEC", "RELAYED_EXEC"})
    void killedProcessesAreReportedAndLeaveNoStatements(HolderKind kind) throws Exception {
        assumeTrue(shell("command -v mariadb").waitFor() == 0, "needs the MariaDB client");
        try (MariadbProcess mariadb = new MariadbProcess().start();
                MysqlProbe mysql = new MysqlProbe(vertx, mariadb.uri("shop"))) {
            mysql.query("CREATE TABLE work (n INT) ENGINE=InnoDB");
            String client =
                    "mariadb --no-defaults -utest -h127.0.0.1 -P%d shop -e '%s'".formatted(mariadb.port(), STATEMENT);
            CoordinatorProcess node = startNode(RARE_HEARTBEATS + "\nmysql: { uri: \"" + mariadb.uri("shop") + "\" }");

            Process caller = begin(kind, client + " & " + WORK);
            eventually("the statement runs", () -> mysql.runs(STATEMENT));
            Files.createFile(folder.resolve("finish"));
            assertThat(released()).contains("\"killedChildren\":true");
            assertThat(mysql.runs(STATEMENT))
                    .as("the statement of a killed child runs")
                    .isFalse();
            String messages = kind == HolderKind.JOB
                    ? node.out() + node.err()
                    : new String(caller.getErrorStream().readAllBytes(), UTF_8);
            assertThat(messages).containsOnlyOnce("killed child processes that outlived the command (mariadb)");

            if (kind != HolderKind.JOB) {
                Process terminated = begin(kind, client);
                eventually("the statement runs", () -> mysql.runs(STATEMENT));
                Signal.send("TERM", terminated.pid());
                assertThat(terminated.waitFor()).isEqualTo(143);
                assertThat(mysql.runs(STATEMENT))
                        .as("the statement of a terminated command runs")
                        .isFalse();
            }
        }
    }

    @Test
    void noExecPathBypassesTheWaitAfterARedisRestart() throws Exception {
        startNode(RARE_HEARTBEATS);
        try (Program client = new Program(socket("web1"))) {
            assertThat(client.request("lock 10 report")).startsWith("ok ");
            redis.kill();
            redis.start();
            eventually("the node has seen the restart", () -> !"no".equals(client.request("recovering price")));
        }
        for (String option : List.of("--group=catalog", "--wait=1s")) {
            Process exec = call(
                    folder.resolve("indexer-coordinator"),
                    System.getProperty("java.home"),
                    "exec",
                    option,
                    "price",
                    "--",
                    "true");
            assertThat(exec.errorReader().readLine())
                    .contains("Redis has restarted")
                    .endsWith("; waiting");
            exec.destroy();
            assertThat(exec.waitFor()).isNotZero();
        }
    }

    @CanIgnoreReturnValue
    private CoordinatorProcess startNode(String settings) throws Exception {
        CoordinatorProcess node = node("web1", "command: [bash, work], waitForChildren: 1s", settings);
        var unused = install();
        return node;
    }

    /** Starts a script under the lock, and returns the client process that requested it. */
    private Process begin(HolderKind kind, String script) throws Exception {
        Files.writeString(folder.resolve("work"), script);
        Path launcher = folder.resolve("indexer-coordinator");
        Process caller =
                switch (kind) {
                    case JOB -> call(launcher, "/none", "trigger", "-q", "price");
                    case EXEC ->
                        call(
                                launcher,
                                System.getProperty("java.home"),
                                "--java",
                                "exec",
                                "price",
                                "--",
                                "bash",
                                "work");
                    case RELAYED_EXEC -> call(launcher, "/none", "exec", "price", "--", "bash", "work");
                    case SOCKET_LOCK ->
                        shell("cd '%s'; . '%s/door.sh'; door lock 10 price && . ./work && door unlock"
                                .formatted(folder, CLIENTS));
                };
        eventually("the work has started", () -> Files.exists(folder.resolve("started")));
        return caller;
    }

    private String released() throws Exception {
        eventually("the run is released", () -> history().contains("\"released\""));
        return history();
    }

    private String history() throws IOException {
        return redis.command("XRANGE", "indexer:history", "-", "+");
    }
}
