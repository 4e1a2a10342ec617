package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a process reports a wrong MySQL login only once, although it opens several connections. */
@Tag("slow")
final class WrongMysqlLoginIT {
    private static final String CAUSE = "the user or password is wrong";

    @TempDir
    Path folder;

    @Test
    void nodeAndCommandsReportAWrongMysqlLoginOnceWhileRedisIsUp() throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            configure("waitAfterStart: false, uris: '" + redis.uri() + "'", MariadbProcess.shared());
            try (CoordinatorProcess node = start("run")) {
                eventually("the node has started", () -> node.out().contains("dashboard at"));
                for (String command : List.of(
                        "status", "doctor", "trigger --wait=3s a", "exec a -- true", "exec -q a -- true", "pause a")) {
                    assertReportedOnce(outputOf(command));
                }
                assertReportedOnce(node.out());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor", "pause a", "exec a -- true"})
    void failingCommandReportsAWrongMysqlLoginOnce(String command) throws Exception {
        configure("topology: none", MariadbProcess.shared());

        assertReportedOnce(outputOf(command));
    }

    @Test
    void nodeReportsAWrongMysqlLoginAfterAnOutage() throws Exception {
        try (MariadbProcess server = new MariadbProcess()) {
            configure("topology: none", server);
            try (CoordinatorProcess node = start("run")) {
                eventually("MySQL is down", () -> node.out().contains("store-down"));
                server.start();
                eventually("the login is refused", () -> node.out().contains("Access denied"));
                eventually("the node serves its status", () -> node.out().contains("dashboard at"));
                assertReportedOnce(outputOf("status"));
                assertReportedOnce(node.out());
            }
        }
    }

    private static void assertReportedOnce(String output) {
        assertThat(output.replaceAll("\\s+", " "))
                .containsOnlyOnce("Access denied")
                .containsSubsequence(CAUSE, "Access denied")
                .doesNotContain("caching_sha2");
    }

    private void configure(String redis, MariadbProcess server) throws Exception {
        Files.writeString(folder.resolve("c.yaml"), """
                redis: { %s }
                mysql: { uri: '%s', password: mistyped }
                http: { port: %d, token: not-a-secret }
                jobs: { a: { command: ['true'], directory: / } }
                """.formatted(redis, server.uri("shop"), Ports.free()));
    }

    private String outputOf(String arguments) throws Exception {
        try (CoordinatorProcess command = start(arguments)) {
            return arguments + " exited with " + command.exitCode() + ": " + command.out() + command.err();
        }
    }

    private CoordinatorProcess start(String arguments) throws Exception {
        return CoordinatorProcess.start(folder, ("-c c.yaml " + arguments).split(" "));
    }
}
