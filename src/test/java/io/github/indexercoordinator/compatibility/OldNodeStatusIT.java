package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After a package upgrade without a restart, the new {@code status} command queries a 0.2 node, whose status report
 * lacks the node's own runs.
 */
@Tag("slow")
final class OldNodeStatusIT {
    @Test
    void statusShowsTheRunsOfAnOldNodeWhileTheStoresAreDown(@TempDir Path folder) throws Exception {
        try (RedisProcess redis = new RedisProcess()) {
            redis.start();
            try (JarNode node = new JarNode("web1", folder, """
                    redis: { uris: '%s' }
                    lock: { ttl: 5m }
                    indexers:
                      feed: { command: [sh, -c, 'echo no such file; exit 1'] }
                      import: { command: [sleep, '120'] }
                    stop: { wait: 0s }
                    """.formatted(redis.uri()))) {
                node.start(Release.V0_2.jar());
                node.trigger("feed", "first");
                node.awaitDone("feed", "first");
                node.http("PUT", "/api/pauses/feed", "{}");
                node.http("DELETE", "/api/pauses/feed", "");
                node.trigger("import", "first");
                eventually(
                        "the node has read the failure", () -> node.problems().contains("failing feed"));
                redis.kill();
                eventually(
                        "the node has noticed the outage",
                        () -> node.get("/api/status").getJsonArray("missing").contains("jobs"));

                assertThat(status(folder))
                        .startsWith("no lock store responds: ")
                        .containsIgnoringWhitespaces("; showing only what node web1 knows")
                        .contains("[store-down", "[failing")
                        .containsPattern("\nfeed +unknown +failed on web1 ")
                        .containsPattern("\nimport +running +.*web1")
                        .doesNotContain("paused");
                assertThat(status(folder, "feed"))
                        .contains("\n  no such file\n")
                        .doesNotContain("import");
                redis.start();
            }
        }
    }

    private static String status(Path folder, String... jobs) throws Exception {
        ProcessBuilder command = Programs.java(
                "-jar",
                Release.CURRENT_JAR.toString(),
                "-c",
                folder.resolve("web1.yaml").toString(),
                "status");
        command.command().addAll(List.of(jobs));
        return Programs.run(command);
    }
}
