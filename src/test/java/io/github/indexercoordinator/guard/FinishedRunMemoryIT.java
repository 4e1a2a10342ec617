package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class FinishedRunMemoryIT {
    @Test
    void deadlineOfALongLeaseDoesNotKeepAFinishedRunInMemory() throws Exception {
        WeakReference<GuardedProcess> run = finishedRun();

        Waiting.until("the run is collected", () -> {
            System.gc();
            return run.refersTo(null);
        });
    }

    private static WeakReference<GuardedProcess> finishedRun() throws Exception {
        GuardedShell shell = new GuardedShell()
                .term(GuardedShell.in(Duration.ofHours(1), Duration.ofHours(1)))
                .sh("echo done");
        assertThat(shell.exitCode()).isZero();
        return new WeakReference<>(shell.process());
    }
}
