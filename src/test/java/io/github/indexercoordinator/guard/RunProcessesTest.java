package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.testing.VirtualTime;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunProcessesTest {
    @Test
    void unreadableProcessListFailsTheScan(@TempDir Path folder) {
        RunProcesses processes =
                new RunProcesses(folder.resolve("missing"), "run", Optional.empty(), new VirtualTime());

        assertThatThrownBy(processes::connections).isInstanceOf(UncheckedIOException.class);
    }

    /** The kernel removes a cgroup's files before its directory. */
    @Test
    void cgroupThatIsBeingRemovedIsEmpty(@TempDir Path cgroup) {
        RunProcesses processes = new RunProcesses(Path.of("/proc"), "run", Optional.of(cgroup), new VirtualTime());

        assertThat(processes.connections()).isEmpty();
    }

    @Test
    void unreadableCgroupFailsTheScan(@TempDir Path cgroup) throws Exception {
        Files.createDirectory(cgroup.resolve("cgroup.procs"));
        RunProcesses processes = new RunProcesses(Path.of("/proc"), "run", Optional.of(cgroup), new VirtualTime());

        assertThatThrownBy(processes::connections).isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void runStartTimeComesFromItsGuardAndIsUnknownAfterTheGuardExits() throws Exception {
        Path proc = Path.of("/proc");
        RunProcesses processes = new RunProcesses(proc, "run", Optional.empty(), new VirtualTime());
        Process guard = new ProcessBuilder("cat").start();
        try {
            assertThat(new ProcessTable(proc).startOf(guard.pid()))
                    .contains(processes.ids("run", guard).startTicks());
        } finally {
            guard.destroyForcibly().waitFor();
        }

        assertThat(processes.ids("run", guard).startTicks()).isZero();
    }
}
