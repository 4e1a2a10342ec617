package io.github.indexercoordinator.demo;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.indexercoordinator.testing.Signal;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/demo} in a terminal, and types the commands that it prints. */
@Tag("slow")
@Tag("quiet") // Depends on timing, because the demo's lock TTL is four seconds.
final class DemoIT {
    private static final int CTRL_C = 3;

    @TempDir
    private Path folder;

    @Test
    void demoRunsAUserDefinedJobAndStaysUpUntilCtrlC() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/script")), "needs the program script");
        Path screen = folder.resolve("screen");
        Process terminal = shell("exec script --quiet --return --command 'exec scripts/demo' /dev/null")
                .redirectOutput(screen.toFile())
                .start();
        try {
            eventually(
                    "the demo has played",
                    Duration.ofMinutes(3),
                    () -> !terminal.isAlive() || Files.readString(screen).contains("Press Ctrl-C"));
            String text = Files.readString(screen);
            assertThat(text).containsSubsequence("skipped", "kill -9", "takeover", "All checks passed.", "Dashboard");
            Path site = Path.of(value(text, "Configuration")).resolveSibling("");
            List<String> commands =
                    text.lines().filter(line -> line.matches(" {4}\\S.*")).toList();
            assertThat(commands).hasSize(4);

            assertThat(run(commands.get(0)) + run(commands.get(1))).isEmpty();
            for (String node : List.of("web1", "web2", "web3")) {
                eventually(
                        node + " has reloaded",
                        () -> Files.readString(site.resolve(node + ".log")).contains("reloaded"));
            }
            assertThat(run(commands.get(2))).contains("hello: succeeded");
            assertThat(run(commands.get(3))).containsPattern("(?m)^\\w{3} \\w{3} .* \\d{4}$");
            try (InputStream overview = URI.create(value(text, "Dashboard") + "api/overview")
                    .toURL()
                    .openStream()) {
                assertThat(overview).asString(UTF_8).contains("\"hello\"");
            }

            List<ProcessHandle> started = terminal.descendants().toList();
            terminal.getOutputStream().write(CTRL_C);
            terminal.getOutputStream().flush();

            assertThat(terminal.onExit().get(1, TimeUnit.MINUTES).exitValue()).isZero();
            assertThat(started).noneMatch(ProcessHandle::isAlive);
            assertThat(site).doesNotExist();
        } finally {
            terminal.children().forEach(ProcessHandle::destroy);
        }
    }

    private static String value(String text, String label) {
        return Pattern.compile(label + " +(\\S+)")
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private String run(String line) throws Exception {
        Path output = folder.resolve("output");
        Process process = shell(line).redirectOutput(output.toFile()).start();
        assertThat(process.onExit().get(1, TimeUnit.MINUTES).exitValue())
                .as(Files.readString(output))
                .isZero();
        return Files.readString(output);
    }

    private static ProcessBuilder shell(String line) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true);
        builder.command().addAll(0, Signal.RESET_ALL);
        // Without a cache directory, the launcher script does not build its class archive in the background.
        builder.environment()
                .putAll(Map.of(
                        "SKIP_BUILD",
                        "1",
                        "NO_COLOR",
                        "1",
                        "LC_ALL",
                        "C.UTF-8",
                        "SHELL",
                        "/bin/sh",
                        "XDG_CACHE_HOME",
                        "/dev/null"));
        return builder;
    }
}
