package io.github.indexercoordinator.node.socket;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
final class LocalProcessTest {
    /** System call 60 ends only the calling thread. */
    private static final String MAIN_THREAD_EXITS = "threads->create(sub { sleep 600 }); syscall(60, 0)";

    @Test
    void processLivesUntilItsLastThreadHasExited() throws Exception {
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
