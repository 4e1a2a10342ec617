package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests child processes that outlive their command. */
@Execution(ExecutionMode.CONCURRENT)
final class GuardChildrenIT {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final String AFTER_PARENT = "(while kill -0 $$ 2>/dev/null; do sleep 0.05; done; %s) & exit 0";

    @ParameterizedTest
    @MethodSource("io.github.indexercoordinator.guard.GuardHostsIT#hosts")
    void childrenMayFinishTheirWorkAfterTheCommandExits(GuardTools tools) throws Exception {
        GuardedShell shell = new GuardedShell(new GuardLauncher(tools, GuardedShell.CLOCK))
                .waitForChildren(LONG)
                .sh(AFTER_PARENT.formatted("sleep 0.5; echo done"));
        assertThat(shell.ending()).isEqualTo(new Ending(0, true));
        assertThat(shell.lines).containsExactly("done");
    }

    @Test
    void remainingChildrenAreKilledAndReportedAfterTheWait() throws Exception {
        GuardedShell shell =
                new GuardedShell().waitForChildren(Duration.ofMillis(300)).sh("setsid sleep 600 & exit 3");
        assertThat(shell.ending()).isEqualTo(new Ending(3, true, /* killedChildren= */ true));
        assertThat(shell.process().aboutToKillChildren().succeeded()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"HUP, 129", "INT, 130", "TERM, 143"})
    void signalEndsTheWaitForChildrenAndFailsTheCommand(String signal, int exitCode) throws Exception {
        GuardedShell shell = new GuardedShell()
                .waitForChildren(LONG)
                .sh(AFTER_PARENT.formatted("echo alone; sleep 600"))
                .awaitLine("alone");
        shell.process().signal(signal);
        assertThat(shell.ending()).isEqualTo(new Ending(exitCode, true, /* killedChildren= */ true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stopAndLeaseDeadlineEndTheWaitForChildren(boolean byStop) throws Exception {
        GuardedShell shell = new GuardedShell()
                .waitForChildren(LONG)
                .sh(AFTER_PARENT.formatted("echo alone; sleep 600"))
                .awaitLine("alone");
        if (byStop) {
            shell.process().stop();
        } else {
            shell.process().extend(GuardedShell.in(Duration.ofMillis(200), LONG));
        }
        assertThat(shell.ending()).isEqualTo(new Ending(0, false, /* killedChildren= */ true));
    }
}
