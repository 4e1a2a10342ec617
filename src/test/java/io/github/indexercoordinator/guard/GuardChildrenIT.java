package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.guard.GuardedProcess.Ending;
import java.time.Duration;
import java.util.List;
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
        assertThat(shell.ending()).isEqualTo(killedSleep(3, /* byItself= */ true));
        assertThat(shell.process().aboutToKillChildren().succeeded()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"HUP, 129", "INT, 130", "TERM, 143"})
    void signalEndsTheWaitForChildrenAndFailsTheCommand(String signal, int exitCode) throws Exception {
        GuardedShell shell = new GuardedShell().waitForChildren(LONG).sh(AFTER_PARENT.formatted("exec sleep 600"));
        awaitSleepAlone(shell);
        shell.process().signal(signal);
        assertThat(shell.ending()).isEqualTo(killedSleep(exitCode, /* byItself= */ true));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stopAndLeaseDeadlineEndTheWaitForChildren(boolean byStop) throws Exception {
        GuardedShell shell = new GuardedShell().waitForChildren(LONG).sh(AFTER_PARENT.formatted("exec sleep 600"));
        awaitSleepAlone(shell);
        if (byStop) {
            shell.process().stop();
        } else {
            shell.process().extend(GuardedShell.in(Duration.ofMillis(200), LONG));
        }
        assertThat(shell.ending()).isEqualTo(killedSleep(0, /* byItself= */ false));
    }

    @ParameterizedTest
    @MethodSource("io.github.indexercoordinator.guard.GuardHostsIT#hosts")
    void programsAreNamedOnceInPlainTextAndWithoutArguments(GuardTools tools) throws Exception {
        GuardedShell shell = new GuardedShell(new GuardLauncher(tools, GuardedShell.CLOCK)).sh("""
                for name in 'up --key=secret' 'a\\nempty 0' '*\\033<b>$(x)' ended; do
                    { sh -c 'printf "$1" >/proc/$$/comm; sleep 600 >/dev/null & echo; wait' sh "$name" & } | read named
                done
                """);

        Ending ending = shell.ending();

        assertThat(ending.byItself()).isTrue();
        assertThat(ending.killedPrograms()).containsExactlyInAnyOrder("up", "a", "___b___x_", "ended", "sleep");
    }

    private static void awaitSleepAlone(GuardedShell shell) {
        Waiting.until("only the child is left", () -> {
            List<Long> alive = shell.alive();
            return alive.size() == 1 && HostProcesses.withArgument("600").containsAll(alive);
        });
    }

    private static Ending killedSleep(int exitCode, boolean byItself) {
        return new Ending(exitCode, byItself, /* killedChildren= */ true).withKilledPrograms(List.of("sleep"));
    }
}
