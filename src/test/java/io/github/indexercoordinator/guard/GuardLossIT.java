package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.github.indexercoordinator.config.host.ThreadLifetime;
import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import io.github.indexercoordinator.testing.Signal;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills or suspends the guard itself. The run's processes must still be killed, and their exit confirmed. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("gate")
class GuardLossIT {
    private static final Duration LONG = Duration.ofSeconds(60);

    /**
     * Linux sends a guard its parent-death signal, SIGCONT, when the thread that started it exits. Unless a node is
     * running, that thread may exit as soon as it is idle, which would resume a guard that a test has suspended.
     */
    @BeforeAll
    static void keepIdleThreads() {
        ThreadLifetime.retain();
    }

    @AfterAll
    static void releaseThreads() {
        ThreadLifetime.release();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sleep 600",
                "trap '' TERM; while :; do sleep 0.1; done",
                "setsid sleep 600 & sleep 600",
                "set -m; env -i sleep 602.5 & sleep 600"
            })
    void killingTheGuardKillsAllProcessesOfTheRun(String script) throws Exception {
        GuardedShell shell = new GuardedShell().sh("echo up; " + script).awaitLine("up");
        Signal.send("KILL", HostProcesses.guardOf(shell.runId));
        assertEquals(137, shell.exitCode());
        assertEquals(List.of(), shell.alive());
        // The child started with env -i has no run id, so only its argument identifies it. The other cases run
        // concurrently and must not check for it.
        if (script.contains("602.5")) {
            assertEquals(List.of(), HostProcesses.withArgument("602.5"));
        }
    }

    @Test
    void sigtermToTheGuardStopsTheCommand() throws Exception {
        GuardedShell shell = new GuardedShell().sh("echo up; sleep 600").awaitLine("up");
        Signal.send("TERM", HostProcesses.guardOf(shell.runId));
        assertEquals(143, shell.exitCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "HUP", "TSTP", "TTIN", "TTOU", "PIPE"})
    void guardIgnoresTerminalSignals(String signal, @TempDir Path folder) throws Exception {
        Path end = folder.resolve("end");
        GuardedShell shell = new GuardedShell()
                .sh("echo up; until [ -e %s ]; do sleep 0.05; done; exit 4".formatted(end))
                .awaitLine("up");
        Signal.send(signal, HostProcesses.guardOf(shell.runId));
        Files.createFile(end);
        assertEquals(4, shell.exitCode());
    }

    @Test
    @Tag("quiet") // The command must start within its short lease.
    void nodeKillsTheRunAtTheDeadlineIfTheGuardIsSuspended() throws Exception {
        GuardTerm term = GuardedShell.in(Duration.ofSeconds(1), Duration.ofMillis(1500));
        GuardedShell shell = new GuardedShell().term(term).sh("sleep 600 & setsid sleep 600");
        suspendGuard(shell);
        Waiting.until("the end", () -> GuardedShell.CLOCK.now().compareTo(term.killBy()) >= 0);
        assertEquals(List.of(), shell.alive());
        assertEquals(137, shell.exitCode());
    }

    @Test
    void stopWorksWhileTheGuardIsSuspended() throws Exception {
        GuardedShell shell = new GuardedShell()
                .grace(Duration.ofMillis(300))
                .sh("echo up; sleep 600")
                .awaitLine("up");
        suspendGuard(shell);
        shell.process().stop();
        assertEquals(137, shell.exitCode());
    }

    @Test
    void renewalResumesASuspendedGuard() throws Exception {
        GuardedShell shell = new GuardedShell().sh("trap 'exit 4' TERM; echo $$; while :; do sleep 0.05; done");
        Waiting.until("its process id", () -> !shell.lines.isEmpty());
        suspendGuard(shell);
        Signal.send("TERM", Long.parseLong(shell.lines.element()));
        Waiting.until("the exit is reported", () -> {
            shell.process().extend(GuardedShell.in(LONG, LONG));
            return shell.process().ended().isComplete();
        });
        assertThat(shell.ending()).isEqualTo(new GuardedProcess.Ending(4, true));
    }

    @Test
    void runWhoseChildrenTheNodeKilledDidNotEndByItself() throws Exception {
        GuardedShell shell = new GuardedShell()
                .grace(Duration.ZERO)
                .waitForChildren(LONG)
                .sh("(while kill -0 $$ 2>/dev/null; do sleep 0.05; done; echo alone; exec sleep 600) &")
                .awaitLine("alone");
        suspendGuard(shell);
        shell.process().stop();
        Waiting.until("the node has killed the child", () -> shell.alive().isEmpty());
        Waiting.until("the end is reported", () -> {
            shell.process().extend(GuardedShell.in(LONG, LONG)); // Resumes the guard, which finds no process.
            return shell.process().ended().isComplete();
        });

        assertThat(shell.ending().byItself()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("io.github.indexercoordinator.guard.GuardHostsIT#hosts")
    void signalArrivesAlthoughTheGuardsReadHasTimedOut(GuardTools tools) throws Exception {
        GuardedShell shell = new GuardedShell(new GuardLauncher(tools, GuardedShell.CLOCK))
                .sh("trap 'exit 4' USR1; echo up; while :; do sleep 0.05; done")
                .awaitLine("up");
        suspendGuard(shell);
        Duration timedOut = GuardedShell.CLOCK.now().plusMillis(300);
        shell.process().signal("USR1");
        Waiting.until("the timeout", () -> GuardedShell.CLOCK.now().compareTo(timedOut) > 0);
        Signal.send("CONT", HostProcesses.guardOf(shell.runId));

        assertThat(shell.ending()).isEqualTo(new Ending(4, true));
    }

    @Test
    void suspendedGuardBlocksNoCaller() throws Exception {
        GuardedShell shell = new GuardedShell()
                .grace(Duration.ofMillis(300))
                .sh("trap '' TERM; echo up; sleep 600")
                .awaitLine("up");
        suspendGuard(shell);
        for (int i = 0; i < 20_000; i++) {
            shell.process().extend(GuardedShell.in(LONG, LONG));
            shell.process().signal("WINCH");
        }
        shell.process().stop();
        assertEquals(137, shell.exitCode());
    }

    @Test
    void endOfARunIsUnconfirmedIfProcIsUnreadable() throws Exception {
        RunProcesses blind = new RunProcesses(Path.of("/no-such-proc"), "run", Optional.empty(), GuardedShell.CLOCK);
        Process guard = new ProcessBuilder("true").start();
        var end = blind.killAndWait(guard, "run", GuardedShell.CLOCK.now());
        assertInstanceOf(UnprovenEndException.class, end.cause());
    }

    @Test
    @Tag("quiet") // The command must start within its short lease.
    void runWithAnUnkillableProcessIsNotReportedAsEnded(@TempDir Path proc) throws Exception {
        GuardedShell shell = new GuardedShell(
                new GuardLauncher(GuardTools.find(), new RunCgroups(Optional.empty()), proc, GuardedShell.CLOCK));
        // Only the guard's death stops the command here, so the command must be running before the guard is killed.
        shell.term(GuardedShell.in(Duration.ofSeconds(2), Duration.ofSeconds(3)))
                .sh("echo $$; exec sleep 600");
        Waiting.until("its session", () -> !shell.lines.isEmpty());
        addUnkillableProcess(proc, String.valueOf(shell.lines.peek()));
        Signal.send("KILL", HostProcesses.guardOf(shell.runId));
        Future<Ending> ended = shell.process().ended();
        Waiting.until("an end", ended::isComplete);
        assertInstanceOf(UnprovenEndException.class, ended.cause());
    }

    /** Adds a fake process to the session. It exists only as a file, so no signal can kill it. */
    private static void addUnkillableProcess(Path proc, String session) throws IOException {
        Path process = Files.createDirectory(proc.resolve("999999999"));
        Files.writeString(process.resolve("stat"), "999999999 (a) b) D 1 2 " + session + " 1".repeat(40));
    }

    private static void suspendGuard(GuardedShell shell) {
        long guard = HostProcesses.guardOf(shell.runId);
        Signal.send("STOP", guard);
        Waiting.until("the guard is suspended", () -> HostProcesses.isSuspended(guard));
    }
}
