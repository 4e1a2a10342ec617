package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs documented commands in a site's folder, and points {@code redis-cli} at the site's Redis. */
final class UserShell implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Site site;
    private final List<Process> processes = new ArrayList<>();

    UserShell(Site site) {
        this.site = site;
    }

    static void assumeRedisCli() throws Exception {
        assumeTrue(new ProcessBuilder("bash", "-c", "hash redis-cli").start().waitFor() == 0, "needs redis-cli");
    }

    /** A started command, and the file with both of its output streams. */
    record Command(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        void awaitOutput(String text) throws Exception {
            Eventually.eventually(
                    "the command prints " + text, LIMIT, () -> !process.isAlive() || output().contains(text));
            assertThat(output()).contains(text);
        }

        int exitCode() throws Exception {
            assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("exited after: %s", output())
                    .isTrue();
            return process.exitValue();
        }
    }

    Command start(String script) throws IOException {
        Path log = Files.createTempFile(site.folder(), "shell", ".txt");
        String local =
                script.replace("redis-cli ", "redis-cli -p " + site.redis().port() + " ");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", local)
                .directory(site.folder().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH"),
                        "XDG_STATE_HOME",
                        site.folder().resolve("state").toString()));
        Process process = builder.start();
        processes.add(process);
        return new Command(process, log);
    }

    /** Returns the output of a command that must succeed. */
    String run(String script) throws Exception {
        Command command = start(script);
        assertThat(command.exitCode())
                .as("%s printed: %s", script, command.output())
                .isZero();
        return command.output();
    }

    @Override
    public void close() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
