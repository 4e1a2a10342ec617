package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Signal;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code exec} through the local node. Such a call starts no JVM while the node is up, and gives the same
 * guarantees as {@code exec} in a JVM.
 */
@Tag("slow")
final class ExecCallIT extends LocalSocketSite {
    private static final String KEY = "indexer_lock:price";
    private static final String SHORT = "lock: { ttl: 8s, heartbeat: 1s, killGrace: 500ms }";
    private static final String LONG = "lock: { ttl: 600s, heartbeat: 1s, killGrace: 500ms }";
    private static final String NONE = "/none";
    private static final String JAVA = System.getProperty("java.home");

    private static final int LOST = 76;
    private static final int KILLED = 137;

    @Test
    void execPreservesTheCommandsStreamsDirectoryAndExitCode() throws Exception {
        node("web1", LONG);
        Process exec = call(
                install(),
                NONE,
                "exec",
                "price",
                "--",
                "sh",
                "-c",
                "cat; pwd; echo $INDEXER_ID >&2; ls /proc/$$/fd; exit 3");
        exec.outputWriter().append("typed\n").close();
        assertEquals("typed\n" + folder.toRealPath() + "\n0\n1\n2\n", text(exec));
        assertEquals("price\n", new String(exec.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(3, exec.waitFor());
        assertEquals("null", probe.command("get", KEY));
        assertEquals("failed", probe.outcome("price"));
    }

    @Test
    void execForwardsSignalsToTheCommand() throws Exception {
        node("web1", LONG);
        Process exec = sleeping(NONE, "trap 'exit 42' TERM");
        Signal.send("TERM", exec.pid());
        assertEquals(42, exec.waitFor());
    }

    @Test
    void lostLockStopsTheExecCommand() throws Exception {
        node("web1", LONG);
        Process exec = sleeping(NONE, ":");
        probe.command("set", KEY, "thief", "px", 600_000);
        assertEquals(LOST, exec.waitFor());
        assertTrue(text(exec.errorReader()).contains("price: the lease is lost (taken)"));
        assertEquals("thief", probe.command("get", KEY));
    }

    @Test
    void callerIsWarnedIfNoStoreConfirmsTheResult() throws Exception {
        node("web1", LONG);
        Process exec = sleeping(NONE, "trap 'exit 5' TERM");
        redis.kill();
        Signal.send("TERM", exec.pid());

        assertEquals(5, exec.waitFor());
        assertTrue(text(exec.errorReader()).contains("price: no lock store has confirmed this result"));
    }

    @Test
    void execRenewsItsLockWithAJvmAfterTheNodeStops() throws Exception {
        CoordinatorProcess node =
                // The TTL leaves the JVM time to start.
                node("web1", "lock: { ttl: 30s, heartbeat: 1s, killGrace: 500ms }");
        Process exec = sleeping(JAVA, "trap 'exit 5' TERM");
        String owner = probe.command("get", KEY);
        node.signal("TERM");
        assertEquals(0, node.exitCode());
        long old = Long.parseLong(probe.command("pttl", KEY));
        eventually("somebody else renews", () -> Long.parseLong(probe.command("pttl", KEY)) > old);
        assertEquals(owner, probe.command("get", KEY));
        Signal.send("TERM", exec.pid());
        assertEquals(5, exec.waitFor());
        eventually("it is free", () -> probe.command("get", KEY).equals("null"));
    }

    @Test
    void restartedNodeResumesRenewingAnExecsLock() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process exec = sleeping(NONE, "trap 'exit 5' TERM");
        String owner = probe.command("get", KEY);
        node.close();
        long old = Long.parseLong(probe.command("pttl", KEY));
        node("web1", LONG);
        eventually("it renews", () -> Long.parseLong(probe.command("pttl", KEY)) > old);
        assertEquals(owner, probe.command("get", KEY));
        Signal.send("TERM", exec.pid());
        assertEquals(5, exec.waitFor());
        assertEquals("null", probe.command("get", KEY));
    }

    @Test
    void restartedNodeReleasesTheLockOfAnExecThatEndedMeanwhile() throws Exception {
        CoordinatorProcess node = node("web1", LONG);
        Process exec = sleeping(NONE, "trap 'exit 5' TERM");
        node.close();
        Signal.send("TERM", exec.pid());
        node("web1", LONG);
        assertEquals(5, exec.waitFor());
        assertEquals("null", probe.command("get", KEY));
    }

    @Test
    void execOfAMissingProgramExitsWith127() throws Exception {
        node("web1", LONG);
        assertEquals(127, withoutJava(install(), "exec", "price", "--", "/no/such/program"));
        assertEquals("null", probe.command("get", KEY));
    }

    @Test
    void writesToClosedOutputStreamsAreDiscarded() throws Exception {
        node("web1", LONG);
        Path script = install();
        Process shell = shell(
                "cd %s; JAVA_HOME=/none bash %s exec price -- sh -c 'echo empty 0 >&2; echo $? >wrote; exit 7' >&- 2>&-"
                        .formatted(folder, script));
        assertEquals(7, shell.waitFor());
        assertEquals("0\n", Files.readString(folder.resolve("wrote")), "into nothing");
    }

    @Test
    void execIsStoppedIfNeitherANodeNorAJvmCanRenewItsLock() throws Exception {
        CoordinatorProcess node = node("web1", SHORT);
        Process exec = sleeping(NONE, ":");
        node.close();
        assertEquals(LOST, exec.waitFor());
    }

    @Test
    void processesLeftByAKilledGuardAreKilled() throws Exception {
        node("web1", LONG);
        Process exec = sleeping(NONE, "setsid sleep 600 & echo $! >left");
        long left = Long.parseLong(Files.readString(folder.resolve("left")).strip());
        killGuard(exec);
        assertEquals(KILLED, exec.waitFor());
        assertEquals(Optional.empty(), LocalProcess.of(left));
        assertEquals("null", probe.command("get", KEY));
    }

    @Test
    void processesLeftByAKilledGuardAreKilledEvenAfterALostLock() throws Exception {
        node("web1", LONG);
        Process exec = sleeping(NONE, "(trap '' TERM; while :; do sleep 0.05; done) & echo $! >left");
        long left = Long.parseLong(Files.readString(folder.resolve("left")).strip());
        probe.command("set", KEY, "thief", "px", 600_000);
        assertTrue(exec.errorReader().readLine().contains("the lease is lost"));
        killGuard(exec);
        assertEquals(LOST, exec.waitFor());
        assertEquals(Optional.empty(), LocalProcess.of(left));
    }

    @Test
    void suspendedExecsCommandIsKilledBeforeItsLockExpires() throws Exception {
        node("web1", SHORT);
        Process exec = sleeping(NONE, "echo $$ >command");
        long command =
                Long.parseLong(Files.readString(folder.resolve("command")).strip());
        Signal.send("STOP", exec.pid());
        eventually("it is free", () -> probe.command("get", KEY).equals("null"));
        assertEquals(Optional.empty(), LocalProcess.of(command), "before the lock");
        Signal.send("CONT", exec.pid());
        assertEquals(LOST, exec.waitFor());
    }

    /**
     * Starts {@code exec} with a script that runs {@code first} and then loops, and returns once the script is ready.
     */
    private Process sleeping(String java, String first) throws IOException {
        Path script = install();
        Process exec = call(
                script, java, "exec", "price", "--", "sh", "-c", first + "; echo ready; while :; do sleep 0.05; done");
        assertEquals("ready", exec.inputReader().readLine());
        return exec;
    }

    private static void killGuard(Process exec) {
        exec.children()
                .filter(child -> child.info().commandLine().orElse("").contains("indexer-guard"))
                .forEach(ProcessHandle::destroyForcibly);
    }

    private static String text(Process process) throws IOException {
        return text(process.inputReader());
    }

    private static String text(BufferedReader reader) {
        return String.join("", reader.lines().map(line -> line + "\n").toList());
    }
}
