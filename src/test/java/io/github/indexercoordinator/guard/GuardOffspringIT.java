package io.github.indexercoordinator.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.testing.Signal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the child processes of a command are stopped with it, and that unrelated processes are not. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("gate")
class GuardOffspringIT {
    private static final String STUBBORN = "trap '' TERM INT HUP; while :; do sleep 0.1; done";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sleep 600 &",
                "setsid sleep 600 &",
                "set -m; sleep 600 & set +m;",
                "(sleep 600 &) ; (setsid sh -c 'sleep 600 & sleep 600' &);",
                "setsid sh -c 'trap \"\" TERM; while :; do sleep 0.1; done' & sleep 0.2;",
                "sh -c 'trap \"\" TERM; while :; do sleep 0.1; done' & sleep 0.2;",
                "env -i sleep 601.5 & sleep 0.2;",
                "kill -STOP $(sh -c 'sleep 600 >/dev/null & echo $!');"
            })
    void leftoverChildrenAreKilledWhenTheCommandExits(String offspring) throws Exception {
        assertEquals(5, new GuardedShell().sh(offspring + " exit 5").exitCode());
        // The child started with env -i has no run id, so only its argument identifies it. The other cases run
        // concurrently and must not check for it.
        assertTrue(!offspring.contains("601.5")
                || HostProcesses.withArgument("601.5").isEmpty());
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void stopTerminatesEvenAnUncooperativeCommand(String script) throws Exception {
        GuardedShell shell = new GuardedShell().sh("echo up; " + script).awaitLine("up");
        shell.process().stop();
        shell.process().stop();
        assertTrue(shell.exitCode() > 128);
    }

    static String[] scripts() {
        return new String[] {STUBBORN, "setsid sh -c \"" + STUBBORN + "\"", "set -m; sleep 600", "kill -STOP $$"};
    }

    @Test
    void stopSendsSigtermFirst() throws Exception {
        GuardedShell shell =
                new GuardedShell().sh("trap 'echo bye; exit 9' TERM; echo up; while :; do sleep 0.05; done");
        shell.awaitLine("up").process().stop();
        assertEquals(9, shell.exitCode());
        shell.awaitLine("bye");
    }

    @Test
    void sigtermReachesTheCommandsChildren() throws Exception {
        GuardedShell shell = new GuardedShell().grace(Duration.ofSeconds(20)).sh("""
                trap : TERM
                sh -c 'trap "echo bye; exit" TERM; echo up; while :; do sleep 0.05; done' &
                until wait; do :; done
                exit 9""");
        shell.awaitLine("up").process().stop();
        assertEquals(9, shell.exitCode());
        shell.awaitLine("bye");
    }

    @Test
    void stopImmediatelyAfterTheStartTerminatesTheCommand() throws Exception {
        GuardedShell shell = new GuardedShell().grace(Duration.ofSeconds(30)).run("sleep", "600");
        shell.process().stop();
        assertEquals(143, shell.exitCode());
    }

    /**
     * Any process can choose its own name. A name that imitates the fields of {@code /proc/PID/stat} must not make it a
     * member of the command's session.
     */
    @Test
    void processWhoseNameImitatesTheSessionIsNotKilled(@TempDir Path folder) throws Exception {
        Path session = folder.resolve("session");
        Path end = folder.resolve("end");
        GuardedShell shell = new GuardedShell()
                .sh("cut -d' ' -f6 /proc/self/stat > %s; echo up; until [ -e %s ]; do sleep 0.05; done"
                        .formatted(session, end));
        shell.awaitLine("up");
        String name = ") S 0 0 " + Files.readString(session).strip() + " ";
        Process impostor =
                new ProcessBuilder("sh", "-c", "printf '" + name + "' > /proc/$$/comm; echo named; read end").start();
        try {
            assertEquals('n', impostor.getInputStream().read());
            Files.createFile(end);
            assertEquals(0, shell.exitCode());
            assertTrue(impostor.isAlive());
        } finally {
            impostor.destroyForcibly();
        }
    }

    /** Run ids are public, so they cannot prove that a process belongs to a run. */
    @Test
    void unrelatedProcessWithTheRunIdIsNotKilled() throws Exception {
        GuardedShell shell = new GuardedShell().sh("echo up; exec sleep 600").awaitLine("up");
        ProcessBuilder unrelatedProcess = new ProcessBuilder("sleep", "600");
        unrelatedProcess.environment().put("INDEXER_RUN_ID", shell.runId);
        Process started = unrelatedProcess.start();
        try {
            shell.process().stop();
            shell.process().ended().await(20, TimeUnit.SECONDS);
            assertTrue(started.isAlive());
        } finally {
            started.destroyForcibly();
        }
    }

    /**
     * The mark is the run's {@code INDEXER_MARK}. An unmarked leader can be a root shell in which an operator ran
     * {@code su}.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void markedProcessIsKilledButItsUnmarkedSessionLeaderSurvives(boolean withoutGuard) throws Exception {
        GuardedShell shell = new GuardedShell().sh("echo $INDEXER_MARK; exec sleep 600");
        Waiting.until("the mark", () -> !shell.lines.isEmpty());
        ProcessBuilder session = new ProcessBuilder("setsid", "sh", "-c", "INDEXER_MARK=$MARK sleep 600; read end");
        session.environment().put("MARK", String.valueOf(shell.lines.peek()));
        Process started = session.start();
        try {
            Waiting.until("a member", () -> started.children().anyMatch(GuardOffspringIT::sleeps));
            if (withoutGuard) {
                Signal.send("KILL", HostProcesses.guardOf(shell.runId));
            } else {
                shell.process().stop();
            }
            assertTrue(shell.exitCode() > 128);
            assertEquals(0, started.children().filter(GuardOffspringIT::sleeps).count());
            assertTrue(started.isAlive());
        } finally {
            started.destroyForcibly();
        }
    }

    private static boolean sleeps(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("sleep");
    }
}
