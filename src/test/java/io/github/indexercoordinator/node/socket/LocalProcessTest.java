package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Tag("gate")
final class LocalProcessTest {
    /** System call 60 ends only the calling thread. */
    private static final String MAIN_THREAD_EXITS = "threads->create(sub { sleep 600 }); syscall(60, 0)";

    @Test
    void processLivesUntilItsLastThreadHasExited() throws Exception {
        assumeTrue(HostPrograms.succeeds("perl", "-Mthreads", "-e1"), "needs Perl with threads");
        Process client = new ProcessBuilder("perl", "-Mthreads", "-e", MAIN_THREAD_EXITS).start();
        try {
            Path stat = Path.of("/proc/" + client.pid() + "/stat");
            eventually(
                    "the main thread has exited", () -> Files.readString(stat).contains(") Z "));

            assertThat(LocalProcess.of(client.pid())).map(LocalProcess::name).contains("perl");
        } finally {
            client.destroyForcibly().waitFor();
        }
        assertThat(LocalProcess.of(client.pid())).isEmpty();
    }
}
