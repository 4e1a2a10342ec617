package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Secret;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.indexer.ExecMessages;
import io.github.indexercoordinator.node.HostResources;
import io.github.indexercoordinator.node.NodeVerticle;
import io.github.indexercoordinator.testing.HostPrograms;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the protocol of the local socket, on a node that keeps its locks in memory. */
@ExtendWith(VertxExtension.class)
final class LocalSocketVerticleTest {
    @TempDir
    private Path folder;

    private @Nullable NodeVerticle node;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        Path file = Files.writeString(folder.resolve("c.yaml"), """
                node: web1
                redis: { topology: none }
                http: { port: 0 }
                door: { socket: door, group: "%s" }
                indexers: { price: {}, stock: {}, a: { group: both }, b: { group: both }, old: { enabled: false } }
                """.formatted(ThisUser.isRoot() ? "users" : ""));
        Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1").load(file);
        HostResources host = new HostResources(SystemBootClock.ofThisHost(), Clock.systemUTC(), new ScriptedLauncher());
        node = new NodeVerticle(configuration, host, new Secret("token"));
        answer(vertx.deployVerticle(node));
    }

    @Test
    void socketConnectionHoldsOneSetOfLocksAtATime() throws Exception {
        try (Program program = connect();
                Program other = connect()) {
            String held = ask(program, "lock 0 price stock");
            assertTrue(held.matches("ok \\d+\\.\\d{3} \\d{16}"), held);
            assertEquals(held, ask(program, "lock 0 stock"), "again");
            assertTrue(ask(other, "lock 0 stock").startsWith("no stock is held by web1 for "));
            assertEquals("no", ask(other, "held"));
            assertEquals("no", ask(other, "unlock"), "of nothing");
            assertEquals(held, ask(program, "held"));
            assertEquals(
                    "error this connection already holds price, stock; lock all names at once, or open another connection",
                    ask(program, "lock 0 a"));
            assertEquals("ok", ask(program, "unlock"));
            assertEquals("no", ask(program, "held"));
            assertTrue(ask(other, "lock 0 stock").startsWith("ok "));
        }
    }

    @Test
    void slotRequestNeedsASharedStore() throws Exception {
        try (Program program = connect()) {
            assertEquals("error " + ExecMessages.needsSharedStore("--slot"), ask(program, "slot 60 0 0 price"));
            assertEquals("error exec accepts only configured jobs and groups", ask(program, "exec report"));
            assertTrue(ask(program, "lock 0 price a").startsWith("ok "));
        }
    }

    @Test
    void requestsOfWaitingCallsAreValidated() throws Exception {
        try (Program program = connect()) {
            assertThat(ask(program, "grace 0 price")).isEqualTo("ok 60");
            assertThat(ask(program, "grace 0")).startsWith("error usage: grace");
            assertThat(ask(program, "grace 0 nope")).startsWith("error unknown");
            assertThat(ask(program, "slot 60 0 0 price soon")).startsWith("error usage: slot");
            assertThat(ask(program, "trigger-slot 0 60")).startsWith("error usage: trigger-slot");
            assertThat(ask(program, "trigger-slot -1 60 price"))
                    .startsWith("no ")
                    .contains("trigger-rejected");
            assertThat(ask(program, "trigger-slot 0.5 id=t1 old"))
                    .startsWith("ok ")
                    .contains("t1", "disabled");
        }
    }

    @Test
    void anyNameCanBeLockedAsANamedSocketLock() throws Exception {
        try (Program program = connect();
                Program other = connect()) {
            assertTrue(ask(program, "lock 0 price cron_index d41d8cd98f00b204e9800998ecf8427e")
                    .startsWith("ok "));
            assertTrue(ask(other, "lock 0 cron_index").startsWith("no app_lock:cron_index is held by web1 for "));
            assertTrue(ask(other, "status cron_index").startsWith("ok {\"held\":true"));
            assertEquals("ok", ask(program, "unlock"));
            assertTrue(ask(other, "lock 0 cron_index").startsWith("ok "));
        }
    }

    @Test
    void locksApiShowsWhichProgramHoldsANamedSocketLock() throws Exception {
        try (Program program = connect()) {
            long pid = ProcessHandle.current().pid();
            assertEquals("ok", ask(program, "process " + pid));
            assertTrue(ask(program, "lock 0 report").startsWith("ok "));
            JsonObject held = programs().getJsonObject(0);
            assertEquals("app_lock:report", held.getString("lock"));
            assertTrue(held.getString("program").contains(" " + pid + " of "), held::encode);
            assertEquals("ok", ask(program, "unlock"));
            eventually("nobody holds anything", () -> programs().isEmpty());
        }
    }

    @Test
    void locksApiLimitsTheNumberOfNamedSocketLocksShown() throws Exception {
        List<Program> holders = new ArrayList<>();
        try {
            for (int i = 0; i <= Limits.DOOR_LOCKS_SHOWN / Limits.DOOR_NAMES; i++) {
                String prefix = " n" + i + "-";
                String names = IntStream.range(0, Limits.DOOR_NAMES)
                        .mapToObj(number -> prefix + number)
                        .collect(Collectors.joining());
                holders.add(connect());
                assertTrue(ask(holders.get(i), "lock 0" + names).startsWith("ok "));
            }
            assertEquals(Limits.DOOR_LOCKS_SHOWN, programs().size());
        } finally {
            for (Program holder : holders) {
                holder.close();
            }
        }
    }

    @Test
    void lockNamesAreLimitedInLengthCharactersAndNumber() throws Exception {
        try (Program program = connect()) {
            String longest = "n".repeat(Limits.LOCK_NAME_CHARACTERS);
            assertEquals(
                    "error a lock name must have 1 to 128 printable ASCII characters",
                    ask(program, "lock 0 x" + longest));
            assertEquals(
                    "error a lock name must have 1 to 128 printable ASCII characters",
                    ask(program, "lock 0 caf\u00e9"));
            assertTrue(ask(program, "lock 0 " + longest).startsWith("ok "));
            assertEquals("ok", ask(program, "unlock"));
            String most = IntStream.range(0, Limits.DOOR_NAMES)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(" "));
            assertEquals("error a connection can hold at most 20 names", ask(program, "lock 0 x " + most));
            assertTrue(ask(program, "lock 0 " + most).startsWith("ok "));
        }
    }

    @Test
    void waitingClientGetsTheLockWhenTheHolderDisconnects() throws Exception {
        try (Program other = connect()) {
            try (Program program = connect()) {
                assertTrue(ask(program, "lock 0 a b").startsWith("ok "));
                assertTrue(ask(other, "lock 0.3 b").startsWith("no "));
                other.send("lock 20 b");
            }
            assertTrue(String.valueOf(other.receive()).startsWith("ok "));
        }
    }

    @Test
    void clientThatDisconnectsWhileWaitingHoldsNoLock() throws Exception {
        try (Program program = connect()) {
            assertTrue(ask(program, "lock 0 price").startsWith("ok "));
            try (Program impatient = connect()) {
                impatient.send("lock 60 price");
                impatient.send("lock 60 stock");
                assertTrue(ask(program, "status price").startsWith("ok {\"held\":true"));
            }
            assertEquals("ok", ask(program, "unlock"));
            assertTrue(ask(program, "lock 20 price stock").startsWith("ok "));
        }
    }

    @Test
    void invalidSocketRequestsAreAnsweredWithAnError() throws Exception {
        try (Program program = connect()) {
            assertEquals("error unknown indexer \"prise\"; did you mean \"price\"?", ask(program, "trigger 0 prise"));
            assertTrue(ask(program, "trigger 600").contains("the trigger names no job"));
            assertTrue(ask(program, "trigger 600").startsWith("no "));
            assertEquals("error lock needs a number as its first argument", ask(program, "lock price"));
            assertEquals("error missing lock name; usage: lock SECONDS NAME...", ask(program, "lock 0"));
            assertTrue(ask(program, "GET / HTTP/1.1").startsWith("error "));
            assertTrue(ask(program, "process 999999999").startsWith("error "));
            assertEquals("ok", ask(program, "process " + ProcessHandle.current().pid()));
        }
    }

    @Test
    @Tag("gate")
    void userOutsideTheSocketsGroupCannotConnect() throws Exception {
        assumeTrue(ThisUser.isRoot(), "only root can become another user");
        assumeTrue(HostPrograms.succeeds("setpriv", "perl", "-MSocket", "-e1"), "needs setpriv and Perl");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertEquals("refused", connectingAs("--clear-groups"));
        assertEquals("ok", connectingAs("--groups=" + Files.getAttribute(folder.resolve("door"), "unix:gid")));
    }

    private String connectingAs(String groups) throws IOException {
        Process program = new ProcessBuilder(
                        "setpriv",
                        "--reuid=65534",
                        "--regid=65534",
                        groups,
                        "perl",
                        "-MSocket",
                        "-e",
                        """
                        socket S, AF_UNIX, SOCK_STREAM, 0;
                        print connect(S, sockaddr_un($ARGV[0])) ? "ok" : $!{EACCES} ? "refused" : $!""",
                        folder.resolve("door").toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void overlongLineOrTooManyPendingLinesCloseTheConnection() throws Exception {
        try (Program program = connect()) {
            assertNull(program.request("x".repeat(Limits.DOOR_LINE_BYTES + 1)));
        }
        try (Program holder = connect();
                Program program = connect()) {
            assertTrue(ask(holder, "lock 0 price").startsWith("ok "));
            for (int i = 0; i < Limits.DOOR_LINES; i++) {
                program.send("lock 60 price");
            }
            assertNull(program.request("held"));
        }
    }

    @Test
    void connectionFloodClosesIdleConnectionsButNotHolders() throws Exception {
        List<Program> flood = new ArrayList<>();
        try (Program holder = connect()) {
            assertTrue(ask(holder, "lock 0 price").startsWith("ok "));
            for (int i = 0; i < Limits.DOOR_CONNECTIONS; i++) {
                flood.add(connect());
            }
            assertNull(flood.get(0).receive());
            assertEquals("no", ask(flood.get(flood.size() - 1), "held"));
            assertTrue(ask(holder, "held").startsWith("ok "));
        } finally {
            for (Program each : flood) {
                each.close();
            }
        }
    }

    private JsonArray programs() throws IOException {
        URL locks = URI.create("http://127.0.0.1:" + requireNonNull(node).httpPort() + "/api/locks")
                .toURL();
        try (InputStream answer = locks.openStream()) {
            return new JsonObject(Buffer.buffer(answer.readAllBytes())).getJsonArray("programs");
        }
    }

    private Program connect() throws IOException {
        return new Program(folder.resolve("door"));
    }

    private static String ask(Program program, String line) throws IOException {
        return String.valueOf(program.request(line));
    }

    @Test
    void disabledJobSkipsSlotsAndTriggersButCanBeLocked() throws Exception {
        try (Program program = connect()) {
            assertThat(ask(program, "slot 60 0 0 old")).isEqualTo("skipped old: skipped, because the job is disabled");
            assertThat(ask(program, "trigger 0 old")).startsWith("ok ").contains("\"reason\":\"disabled\"");
            assertThat(ask(program, "lock 0 old")).startsWith("ok ");
        }
    }
}
