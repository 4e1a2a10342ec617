package io.github.indexercoordinator.magento.install;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.testing.ProcessFinder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BoundedProcessIT {
    @TempDir
    private Path folder;

    @Test
    void processResultIsStdoutAndCoordinatorVariablesAreNotPassed() throws Exception {
        Map<String, String> environment = Map.of("A", "b", "COORDINATOR_REDIS_PASSWORD", "s3cret");
        assertEquals(
                "A=b\n",
                new BoundedProcess(environment, Limits.MAGENTO_TIME)
                        .ask(
                                List.of("/bin/sh", "-c", "echo to-stderr >&2; env | grep -E '^(A|COORDINATOR.*)='"),
                                folder));
    }

    @Test
    void hangingProgramIsKilledWithItsChildren() throws Exception {
        String mark = folder.toString();
        BoundedProcess process = new BoundedProcess(Map.of(), Duration.ofMillis(300));
        IOException late = assertThrows(
                IOException.class,
                () -> process.ask(List.of("/bin/sh", "-c", "sh -c 'sleep 600; echo' " + mark + "; echo"), folder));
        assertTrue(String.valueOf(late.getMessage()).contains("did not finish within"), late.getMessage());
        eventually("nothing is left", () -> ProcessFinder.of(mark).isEmpty());
    }

    @Test
    void programThatExceedsTheOutputLimitFails() {
        BoundedProcess process = new BoundedProcess(Map.of("PATH", "/usr/bin:/bin"), Duration.ofSeconds(20));
        IOException tooMuch = assertThrows(
                IOException.class, () -> process.ask(List.of("head", "-c", "5000000", "/dev/zero"), folder));
        assertEquals("head printed more than 4 MiB", tooMuch.getMessage());
    }

    @Test
    void missingProgramIsNamedInTheError() {
        BoundedProcess process = new BoundedProcess(Map.of(), Duration.ofSeconds(20));
        IOException missing = assertThrows(IOException.class, () -> process.ask(List.of("no-such-program"), folder));
        assertTrue(String.valueOf(missing.getMessage()).contains("no-such-program"), missing.getMessage());
    }
}
