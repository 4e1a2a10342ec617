package io.github.indexercoordinator.guard;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.indexercoordinator.testing.VirtualTime;
import java.io.UncheckedIOException;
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
}
