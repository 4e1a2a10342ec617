package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Three processes of the built jar share a Redis and a MariaDB server, and run a real command. */
final class ThreeNodesIT {
    @Test
    void oneNodeRunsTheCommandAndTwoSkipIt() throws Exception {
        try (MariadbProcess mariadb = new MariadbProcess().start();
                Site site = new Site("three-nodes")) {
            site.startRedis();
            String settings = """
                    redis: { waitAfterStart: false, uris: ["%s"], commandTimeout: 10s }
                    mysql: { uri: "%s", commandTimeout: 10s, required: true }
                    jobs:
                      feed:
                        command: echo "$INDEXER_RUN_ID" >>runs; until test -e finish; do sleep 0.1; done
                        directory: .
                    """.formatted(site.redis().uri(), mariadb.uri("shop"));
            site.startNodes(settings, "web1", "web2", "web3");
            eventually(
                    "all nodes have subscribed",
                    () -> site.redis()
                            .command("PUBSUB", "NUMSUB", Fleet.TRIGGERS)
                            .endsWith(" 3]"));
            EventLog events = ChannelLog.on(new RespConnection(site.redis().port()));

            site.redis().command("PUBLISH", Fleet.TRIGGERS, "feed");

            JsonObject won = events.first("lock-won", "feed");
            assertThat(events.await(2, "skipped", "feed"))
                    .map(skipped -> skipped.getString("holder"))
                    .containsOnly(won.getString("node"));
            Files.createFile(site.folder().resolve("finish"));
            assertThat(events.first("released", "feed").getString("outcome")).isEqualTo("succeeded");
            assertThat(site.folder().resolve("runs")).hasContent(won.getString("runId"));
        }
    }
}
