package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Program;
import io.github.indexercoordinator.testing.Signal;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests real programs that acquire locks through a node, as docs/reference/socket.md shows, while programs and nodes
 * are killed.
 */
@Tag("slow")
final class LocalSocketIT extends LocalSocketSite {
    private static final String KEY = "indexer_lock:price";
    private static final String LONG = "lock: { ttl: 600s, heartbeat: 1s, killGrace: 1s }";
    private static final String SHORT = "lock: { ttl: 4s, heartbeat: 500ms, killGrace: 100ms }";

    private static final int NO_JAVA = 78;
    private static final int HELD = 75;

    @ParameterizedTest
    @ValueSource(strings = {"python", "shell"})
    void aKilledProgramFreesItsLockAtOnce(String language) throws Exception {
        node("web1", LONG);
        Process program = program(language);
        assertEquals("True", request(program, "lock"));
        assertTrue(probe.command("get", KEY).startsWith("web1:"));
        assertEquals("True", request(program, "held"));
        program.destroyForcibly();
        eventually("the lock is free", () -> probe.command("get", KEY).equals("null"));
        assertEquals("null", probe.command("get", "app_lock:report"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "shell"})
    // The test allows no unexpected warning, and Vert.x warns if a node loads its classes slowly on a busy machine.
    @Tag("quiet")
    void socketLockSurvivesNodeRestarts(String language) throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process program = program(language);
        assertEquals("True", request(program, "lock"));
        String owner = probe.command("get", KEY);
        node.close();
        assertEquals("True", request(program, "held"), "while no node responds");

        CoordinatorProcess second = node("web1", LONG);
        assertEquals("True", request(program, "held"));
        assertEquals(owner, probe.command("get", KEY));
        eventually("the crash is reported", () -> (second.out() + second.err()).contains("after a crash"));
        second.signal("TERM");
        assertEquals(0, second.exitCode());
        assertEquals(owner, probe.command("get", KEY));
        String log = second.out() + second.err();
        assertThat(log.lines().filter(line -> line.contains("level=warn") && !line.contains("run as root")))
                .singleElement()
                .asString()
                .contains("web1 has restarted after a crash");

        node("web1", LONG);
        program.destroyForcibly();
        eventually("the lock is free", () -> probe.command("get", KEY).equals("null"));
        assertEquals("interrupted", probe.outcome("price"), "the program was killed before it unlocked");
    }

    @Test
    void socketLockSurvivesANodeRestartDuringAStoreOutage() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process program = program("python");
        assertEquals("True", request(program, "lock"));
        String owner = probe.command("get", KEY);
        node.close();
        redis.freeze();
        node("web1", LONG);
        try (Program other = new Program(socket("web1"))) {
            assertEquals("silent no lock store responds", other.request("lock 0 other"), "after two seconds");
        }
        redis.thaw();
        eventually("it is renewed", () -> request(program, "held").equals("True"));
        assertEquals(owner, probe.command("get", KEY));
    }

    @Test
    void restartedNodeForgetsAHolderThatDiedWhileItWasDown() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process program = program("python");
        assertEquals("True", request(program, "lock"));
        node.close();
        program.destroyForcibly().onExit().join();
        node("web1", SHORT);
        try (Program next = new Program(socket("web1"))) {
            assertTrue(String.valueOf(next.request("lock 0 price")).startsWith("no price is held by web1"));
        }
        assertEquals(List.of(), List.of(folder.resolve("web1-holds").toFile().list()));
    }

    @Test
    void lockOfAClientInAnotherContainerIsNotResumedAfterAReboot() throws Exception {
        CoordinatorProcess node = node("web1", SHORT);
        Process program = program("python");
        assertEquals("True", request(program, "lock"));
        String run = OwnerToken.runId(probe.command("get", KEY));
        node.close();
        program.destroyForcibly().onExit().join();
        simulateContainerAndReboot(folder.resolve("web1-holds").resolve(run));

        node("web1", SHORT);
        try (Program next = new Program(socket("web1"))) {
            assertThat(next.request("lock 20 price")).startsWith("ok ");
        }
    }

    /** Hides the client's process, and moves the file's times to a boot that lasted a month longer than this one. */
    private static void simulateContainerAndReboot(Path file) throws IOException {
        JsonObject json = new JsonObject(Files.readString(file));
        json.put("start", ClientIdentity.NOT_VISIBLE).put("lifeline", "abcdef");
        for (String time : List.of("savedAt", "until")) {
            json.put(time, json.getLong(time, 0L) + Duration.ofDays(30).toMillis());
        }
        Files.writeString(file, json.encode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "shell"})
    void programDetectsALockLostWhileItsNodeWasFrozen(String language) throws Exception {
        CoordinatorProcess node = node("web1", SHORT);
        node("web2", SHORT);
        Process program = program(language);
        assertEquals("True", request(program, "lock"));
        node.signal("STOP");
        try (Program other = new Program(socket("web2"))) {
            assertTrue(String.valueOf(other.request("lock 20 price")).startsWith("ok "));
            assertEquals("False", request(program, "held"));
            node.signal("CONT");
            assertEquals("False", request(program, "held"));
            assertTrue(String.valueOf(other.request("held")).startsWith("ok "));
        }
    }

    @Test
    void childProcessOfAKilledScriptKeepsTheLock() throws Exception {
        node("web1", LONG);
        Process script =
                shell(". " + CLIENTS.resolve("door.sh") + "; door lock 0 price || exit 1; sleep 600 & echo $!; wait");
        BufferedReader out = script.inputReader();
        long child = Long.parseLong(out.readLine());
        script.destroyForcibly().onExit().join();
        try (Program other = new Program(socket("web1"))) {
            assertTrue(String.valueOf(other.request("lock 0 price")).startsWith("no price is held by web1"));
            Signal.send("KILL", child);
            assertTrue(String.valueOf(other.request("lock 20 price")).startsWith("ok "));
        }
    }

    @Test
    void socketLockExcludesExecAndRuns() throws Exception {
        node("web1", LONG);
        try (Program program = new Program(socket("web1"))) {
            assertTrue(String.valueOf(program.request("lock 0 price stock")).startsWith("ok "));
            CoordinatorProcess exec =
                    command("-c", folder.resolve("web1.yaml").toString(), "exec", "stock", "--", "true");
            assertEquals(75, exec.exitCode(), exec.err());
            assertTrue(String.valueOf(program.request("trigger 0 price")).contains("\"event\":\"queued\""));
            assertFalse(Files.exists(folder.resolve("ran-price")));
            assertEquals("ok", program.request("unlock"));
            eventually("it runs", () -> Files.exists(folder.resolve("ran-price")));
        }
    }

    @Test
    void operatorCanReleaseANamedSocketLock() throws Exception {
        node("web1", LONG);
        try (Program program = new Program(socket("web1"))) {
            assertTrue(String.valueOf(program.request("lock 0 report")).startsWith("ok "));
            CoordinatorProcess release = command(
                    "-c", folder.resolve("web1.yaml").toString(), "release", "app_lock:report", "--force", "--now");
            assertEquals(0, release.exitCode(), release.err());
            try (Program other = new Program(socket("web1"))) {
                assertTrue(String.valueOf(other.request("lock 0 report")).startsWith("ok "));
            }
        }
    }

    @Test
    void forkedChildInheritsNoLockAndShellWaitDoesNotHang() throws Exception {
        node("web1", LONG);
        Process python = start("python3", "-uc", """
                import os, sys; sys.path.insert(0, "%s"); sys.dont_write_bytecode = True
                from door import Door
                door = Door()
                print(door.lock("report"), flush=True)
                child = os.fork()
                print(door.lock("report"), flush=True)
                if child: os.wait()
                else: os._exit(0)
                """.formatted(CLIENTS));
        assertEquals(
                List.of("False", "True", "True"),
                python.inputReader().lines().sorted().toList());
        Process shell = shell(". " + CLIENTS.resolve("door.sh") + "; door lock 0 price; sleep 0.1 & wait; echo over");
        assertEquals("over", shell.inputReader().readLine());
    }

    @Test
    void socketLocksWorkOnMysqlWhileRedisIsDown() throws Exception {
        try (MariadbProcess mariadb = new MariadbProcess().start()) {
            new MysqlProbe(vertx, mariadb.uri("door")).close(); // creates the database
            node("web1", SHORT + "\nmysql: { uri: \"" + mariadb.uri("door") + "\" }");
            redis.close();
            try (Program program = new Program(socket("web1"));
                    Program other = new Program(socket("web1"))) {
                eventually(
                        "it has it",
                        () -> String.valueOf(program.request("lock 5 price")).startsWith("ok "));
                assertTrue(String.valueOf(other.request("lock 0 price")).startsWith("no price is held by web1"));
            }
        }
    }

    @Test
    void launcherHandlesCommonCronCallsWithoutAJvm() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Path script = install();
        assertEquals(0, withoutJava(script, "trigger", "-q", "--slot=10m", "price"));
        eventually("it has run", () -> Files.exists(folder.resolve("ran-price")));
        assertEquals(0, withoutJava(script, "trigger", "-q", "stock"));
        eventually("it has run", () -> Files.exists(folder.resolve("ran-stock")));
        assertEquals(NO_JAVA, withoutJava(script, "trigger", "-q", "prise"), "Java is to say what is wrong");
        assertEquals(0, withoutJava(script, "status", "stock"));
        assertEquals(NO_JAVA, withoutJava(script, "status", "--json"));
        assertEquals(NO_JAVA, withoutJava(script, "trigger", "-q", "--wait", "price"));
        assertEquals(NO_JAVA, withoutJava(script, "exec", "price", "ssh db -- ls"), "no command, but two dashes");
        assertEquals(NO_JAVA, withoutJava(script, "exec", "prise", "--", "true"), "Java is to say what is wrong");
        try (Program other = new Program(socket("web1"))) {
            assertTrue(String.valueOf(other.request("lock 0 group.catalog")).startsWith("ok "));
            assertEquals(HELD, withoutJava(script, "exec", "-q", "price", "--", "true"));
            assertEquals(HELD, withoutJava(script, "exec", "--group=catalog", "--", "true"));
        }
        node.signal("STOP");
        assertEquals(NO_JAVA, withoutJava(script, "status"), "status does not wait for a frozen node");
        node.signal("CONT");
    }

    /**
     * Starts a program that reads one command per line, {@code lock} or {@code held}, and prints whether it succeeded.
     */
    private Process program(String language) throws IOException {
        return language.equals("shell")
                ? shell("""
                . %s/door.sh
                while read -r what; do
                  [ "$what" != lock ] || what='lock 10 price report'
                  if door $what; then echo True; else echo False; fi
                done""".formatted(CLIENTS))
                : start("python3", "-uc", """
                import sys; sys.path.insert(0, "%s"); sys.dont_write_bytecode = True
                from door import Door, Lost
                door = Door()
                def held():
                    try:
                        return door.check() > 0
                    except Lost:
                        return False
                for line in sys.stdin:
                    print(door.lock("price", "report", wait=10) if line == "lock\\n" else held())
                """.formatted(CLIENTS));
    }
}
