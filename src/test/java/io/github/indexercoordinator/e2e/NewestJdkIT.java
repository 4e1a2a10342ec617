package io.github.indexercoordinator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.MarkdownPage;
import io.github.indexercoordinator.testing.NotificationSink;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.Site;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.Month;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The README's example and {@code exec} on the newest long-term JDK, which {@code NEWEST_JDK_HOME} names. */
@Tag("slow")
final class NewestJdkIT {
    private static final String JDK = System.getenv().getOrDefault("NEWEST_JDK_HOME", "");
    private static final String SCHEDULE = "*/10 * * * *";

    @Test
    void readmeJobAndExecRunOnTheNewestJdkFromAnUnwritableDirectory() throws Exception {
        assumeTrue(!JDK.isEmpty(), "NEWEST_JDK_HOME is not set");
        try (Site site = new Site("newest-jdk");
                NotificationSink sink = new NotificationSink()) {
            site.startRedis();
            Path folder = site.folder();
            Files.writeString(
                    Files.createDirectory(folder.resolve("bin")).resolve("export-feed.php"), "<?php echo 'exported';");
            String example = MarkdownPage.read(Path.of("README.md"))
                    .section("Protect a job")
                    .codeBlocks("yaml")
                    .get(0);
            // Moves the schedule to a distant month, because a scheduled run during the test would make exec --slot
            // skip its command.
            Month distant = Instant.now().atZone(ZoneOffset.UTC).getMonth().plus(6);
            assertThat(example).contains(SCHEDULE);
            Files.writeString(
                    folder.resolve("node.yaml"),
                    example.replace(
                                            "redis://redis.example.com:6379/5",
                                            site.redis().uri())
                                    .replace("smtps://USER:PASSWORD@mail.example.com", sink.smtpUri())
                                    .replace(SCHEDULE, "*/10 * * %d *".formatted(distant.getValue()))
                                    .replace("/srv/shop", folder.toString())
                            + "http: { port: %d }\n".formatted(Ports.free()));
            Path log = folder.resolve("node.log");
            Process node = launcher(folder, "run").redirectOutput(log.toFile()).start();
            try {
                Eventually.pollSlowly(
                        "the node has started", () -> Files.readString(log).contains("started"));

                assertThat(run(folder, "trigger", "--wait", "product_feed")).contains("product_feed: succeeded");
                assertThat(run(folder, "logs", "product_feed")).contains("exported");
                assertThat(run(folder, "doctor")).contains("commands can be started and stopped");
                assertThat(run(folder, "exec", "--all", "--wait=1m", "--", "pwd"))
                        .endsWith("/proc\n");
                assertThat(run(folder, "exec", "--slot", "product_feed", "--", "pwd"))
                        .isEqualTo("/proc\n");
                assertThat(Files.readString(log)).doesNotContain("WARNING");
            } finally {
                node.destroy();
                node.waitFor();
            }
        }
    }

    private static String run(Path folder, String... arguments) throws Exception {
        Process command = launcher(folder, arguments).start();
        String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(command.waitFor()).as("exit code after: %s", output).isZero();
        return output;
    }

    /** Builds a launcher command that runs in {@code /proc}, where not even root can write. */
    private static ProcessBuilder launcher(Path folder, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of("scripts/indexer-coordinator").toAbsolutePath().toString(),
                "-c",
                folder.resolve("node.yaml").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().remove("TMPDIR");
        builder.environment()
                .putAll(Map.of("JAVA_HOME", JDK, "XDG_STATE_HOME", folder.toString(), "XDG_CACHE_HOME", "/dev/null"));
        return builder.directory(new File("/proc")).redirectErrorStream(true);
    }
}
