package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a guard that reaches the process limit. The guard forks to search for processes, and a shell that cannot fork
 * exits. A real limit is impractical here, because root is exempt and Bash retries for 15 seconds, so these tests
 * replace the guard's grep with a function that kills the shell.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("gate")
final class GuardProcessLimitIT {
    private static final String KILL_GUARD = "kill -KILL $$";
    private static final String KILL_SUBSHELL = "read -r _ _ _ parent _ </proc/self/stat; kill -KILL $parent";
    private static final Ending KILLED = new Ending(137, /* byItself= */ false);

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void exitCodeIsPreservedIfTheGuardDiesAfterTheCommand(int code) throws Exception {
        GuardedShell shell = withGrep(KILL_GUARD).sh("exit " + code);

        assertThat(shell.ending()).isEqualTo(new Ending(code, /* byItself= */ true));
    }

    @Test
    void runWhoseChildrenTheNodeMustKillIsInterrupted() throws Exception {
        GuardedShell shell =
                withGrep(KILL_GUARD).waitForChildren(Duration.ofMinutes(1)).sh("sleep 600 & exit 0");

        assertThat(shell.ending()).isEqualTo(KILLED);
    }

    @Test
    void runWhoseChildrenTheGuardHasStoppedIsInterrupted(@TempDir Path folder) throws Exception {
        Path searched = folder.resolve("searched");
        String dieAfterTerm = "[ -z \"$g_last\" ] || { sleep 0.2; %s; }; : >%s; command grep \"$@\"";
        GuardedShell shell = withGrep(dieAfterTerm.formatted(KILL_GUARD, searched))
                .waitForChildren(Duration.ofMinutes(1))
                .sh("sleep 600 & exit 0");
        Waiting.until("the guard waits for the child", () -> searched.toFile().exists());

        shell.process().stop();

        assertThat(shell.ending().byItself()).isFalse();
    }

    @Test
    void failedProcessSearchDoesNotEndTheRun(@TempDir Path folder) throws Exception {
        // If failed searches counted as empty, three of them would end the run.
        String failThreeTimes =
                "for n in 1 2 3; do [ -e %1$s/$n ] || { : >%1$s/$n; %2$s; return; }; done; " + "command grep \"$@\"";
        GuardedShell shell =
                withGrep(failThreeTimes.formatted(folder, KILL_SUBSHELL)).sh("sleep 30 & exit 0");

        assertThat(shell.ending().killedChildren()).isTrue();
    }

    private static GuardedShell withGrep(String body) throws CommandStartException {
        GuardTools tools = GuardTools.find();
        assumeTrue(tools.shell().contains("bash"), "needs Bash");
        List<String> shell = List.of("bash", "-c", "grep() { " + body + "; }; shift; eval \"$0\"");
        // Without a cgroup, only the search finds child processes.
        return new GuardedShell(new GuardLauncher(
                new GuardTools(shell, tools.session(), tools.child()),
                new RunCgroups(Optional.empty()),
                Path.of("/proc"),
                GuardedShell.CLOCK));
    }
}
