package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.Ports;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the advice that commands give inside a container. */
@Tag("slow")
@Timeout(60)
final class ContainerAdviceIT {
    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor"})
    void adviceInAContainerDoesNotMentionSystemctl(String command, @TempDir Path folder) throws Exception {
        try (RedisProcess redis = new RedisProcess().start()) {
            Path file = Files.writeString(folder.resolve("coordinator.yaml"), """
                    redis: { uris: ["%s"] }
                    http: { port: %d }
                    jobs: { feed: { command: ["true"] } }
                    """.formatted(redis.uri(), Ports.free()));
            try (CoordinatorProcess call = CoordinatorProcess.start(
                    folder, process -> process.environment().put("container", "oci"), "-c", file.toString(), command)) {
                assertThat(call.exitCode()).isZero();
                assertThat(call.out()).contains("start the container").doesNotContain("systemctl");
            }
        }
    }
}
