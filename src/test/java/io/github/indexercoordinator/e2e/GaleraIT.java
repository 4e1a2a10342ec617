package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.Eventually.retryUntilSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.GaleraCluster;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose only lock store is a Galera cluster behind HAProxy. */
@Tag("slow")
final class GaleraIT {
    private final Vertx vertx = Vertx.vertx();
    private final GaleraCluster cluster = new GaleraCluster();

    @AfterEach
    void stop() {
        answer(vertx.close());
        cluster.close();
    }

    @Test
    void runSurvivesItsGaleraMemberLosingQuorum(@TempDir Path folder) throws Exception {
        cluster.start(folder);
        MysqlProbe first =
                retryUntilSuccess(() -> new MysqlProbe(vertx, cluster.member(0).uri("shop")));
        MysqlProbe second =
                retryUntilSuccess(() -> new MysqlProbe(vertx, cluster.member(1).uri("shop")));
        String stores =
                "redis: { topology: none }%nmysql: { uri: '%s', required: true }%n".formatted(cluster.uri("shop"));
        Node node = new Node(Fleet.configuration("web1", stores + Fleet.settings("60s", "price", "stock")));
        try {
            node.deploy();
            node.awaitReady();
            assertThat(node.request("price", "t-1").getString("event")).isEqualTo("lock-won");
            int outages = node.events().count("store-down", null);

            first.query("SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'");

            node.events().await(outages + 1, "store-down", null);
            node.events().await(node.events().count("heartbeat", "price") + 2, "heartbeat", "price");
            eventually("both sessions have moved", () -> second.otherSessions().size() >= 2);
            assertThat(node.request("stock", "t-2").getString("event")).isEqualTo("lock-won");
            node.command("price").exit(0);
            assertThat(node.events().first("released", "price").getString("outcome"))
                    .isEqualTo("succeeded");
            assertThat(second.query("SELECT name FROM indexer_lock WHERE owner <> ''"))
                    .isEqualTo("indexer_lock:stock");
        } finally {
            node.stop();
        }
    }
}
