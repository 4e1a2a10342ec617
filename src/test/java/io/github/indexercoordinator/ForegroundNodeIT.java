package io.github.indexercoordinator;

import static io.github.indexercoordinator.testing.Eventually.awaitLogged;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.ClassArchive;
import io.github.indexercoordinator.testing.Signal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node reacts to the way it was started. {@code scripts/test-packages} covers a real systemd. */
@Tag("gate")
class ForegroundNodeIT {
    @TempDir
    Path folder;

    @Test
    void ignoredSighupCausesAWarning() throws Exception {
        assertThat(runUntil("msg=started", "nohup")).contains("level=warn msg=\"SIGHUP is ignored");
    }

    @Test
    void failedReadinessMessageIsLoggedAndTheNodeKeepsRunning() throws Exception {
        assertThat(runUntil("cannot send READY=1", "env", "NOTIFY_SOCKET=" + folder.resolve("missing")))
                .contains("msg=stopped");
    }

    @Test
    void redirectedOutputHasNoJournalPriorities() throws Exception {
        assertThat(runUntil("msg=started", "env", "JOURNAL_STREAM=8:1").lines())
                .allSatisfy(line -> assertThat(line).startsWith("ts=").doesNotContain("SIGHUP", "systemd"));
    }

    private String runUntil(String message, String... wrapper) throws Exception {
        Path log = folder.resolve("log");
        Path configuration = Files.writeString(folder.resolve("coordinator.yaml"), """
                redis: { topology: none }
                http: { port: 0, token: not-a-secret }
                """);
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        ProcessBuilder builder = new ProcessBuilder(wrapper);
        builder.environment().remove("NOTIFY_SOCKET");
        builder.command().addAll(0, Signal.RESET_ALL);
        builder.command().addAll(List.of(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        builder.command().addAll(ClassArchive.options());
        builder.command().addAll(List.of("-jar", ClassArchive.JAR.toString(), "-c", configuration.toString(), "run"));
        Process node = builder.redirectOutput(log.toFile()).start();
        try {
            awaitLogged(node, log, message);
            node.destroy();
            assertThat(node.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(node.exitValue()).isZero();
            return Files.readString(log);
        } finally {
            node.destroyForcibly();
        }
    }
}
