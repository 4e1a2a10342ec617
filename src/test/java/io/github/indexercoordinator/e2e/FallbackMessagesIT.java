package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.Site;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the logs and CLI output when two nodes start with both stores, and Redis then stops during a run. */
@Tag("gate")
final class FallbackMessagesIT {
    private static final String SETTINGS = """
            redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 10s }
            mysql: { uri: "%s", commandTimeout: 10s }
            defaults: { directory: "%s" }
            jobs:
              price: { command: "until [ -e finish ]; do sleep 0.1; done", nodes: [web2] }
              broken: { command: "echo no; exit 1", nodes: [web1] }
            """;

    @Test
    void messagesDuringARedisOutageDoNotCallARunLost() throws Exception {
        try (MariadbProcess mysql = new MariadbProcess().start();
                Site site = new Site("fallback-messages")) {
            site.startRedis();
            String settings = SETTINGS.formatted(site.redis().uri(), mysql.uri("shop"), site.folder());
            site.startNode("web1", settings).awaitReady();
            site.startNode("web2", settings).awaitReady();
            assertThat(command(site, "web1", "trigger", "price")).contains("trigger confirmed");
            eventually("the run has started", () -> log(site, "web2").contains("lock-won"));
            assertThat(command(site, "web1", "trigger", "--wait", "broken")).contains("failed");
            assertThat(log(site, "web1"))
                    .containsOnlyOnce(
                            "connected to Redis at 127.0.0.1:" + site.redis().port())
                    .containsOnlyOnce("connected to MySQL at 127.0.0.1:" + mysql.port())
                    .containsOnlyOnce("created the table");

            site.redis().kill();
            Files.createFile(site.folder().resolve("finish"));
            eventually("the run has ended", () -> log(site, "web2").contains("succeeded"));
            assertThat(command(site, "web2", "trigger", "--wait", "price")).contains("price: succeeded");

            assertThat(command(site, "web1", "runs", "price"))
                    .containsSubsequence("succeeded", "unknown until Redis is back")
                    .doesNotContain("lost");
            assertThat(command(site, "web1", "runs", "price", "--json")).contains("\"state\":\"unknown\"");
            assertThat(command(site, "web1", "runs", "price", "--failed")).contains("No failed runs");
            assertThat(command(site, "web1", "status"))
                    .contains("-> indexer-coordinator logs broken")
                    .doesNotContain("Version 0.1");
            assertThat(command(site, "web1", "doctor")).contains("-> indexer-coordinator logs broken");
            assertThat(command(site, "web1", "status", "--json")).contains("The output is on web1");
            assertThat(command(site, "web2", "status")).contains("The output is on web1");
        }
    }

    private static String log(Site site, String node) throws Exception {
        return Files.readString(site.folder().resolve(node + ".log"));
    }

    private static String command(Site site, String node, String... arguments) throws Exception {
        try (CoordinatorProcess command = CoordinatorProcess.start(
                site.folder(), builder -> builder.environment().put("COORDINATOR_CONFIG", node + ".yaml"), arguments)) {
            int exitCode = command.exitCode();
            return command.out() + command.err() + "exit code " + exitCode;
        }
    }
}
