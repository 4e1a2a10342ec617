package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The lock table is copied from a production database to a staging database while one job runs and another is paused.
 */
@Tag("slow")
final class RestoredDumpIT {
    private final Vertx vertx = Vertx.vertx();
    private final List<Node> nodes = new ArrayList<>();
    private final MysqlProbe mysql =
            new MysqlProbe(vertx, MariadbProcess.shared().uri("staging"));

    RestoredDumpIT() throws Exception {}

    @BeforeEach
    void copyProduction() throws Exception {
        mysql.query("CREATE OR REPLACE DATABASE production");
        Node production = start("production");
        assertThat(production.request("feed", "t-1").getString("event")).isEqualTo("lock-won");
        production.httpWithToken("PUT", "/api/pauses/mail");
        assertThat(production.request("mail", "t-2").getString("reason")).isEqualTo("paused");
        mysql.query("CREATE OR REPLACE TABLE indexer_lock LIKE production.indexer_lock");
        mysql.query("INSERT INTO indexer_lock SELECT * FROM production.indexer_lock");
        mysql.query("UPDATE indexer_lock SET expires_at = 1 WHERE owner <> ''");
    }

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.stop();
        }
        answer(vertx.close());
    }

    @Test
    void runInACopiedLockTableIsReportedAndNotTakenOver() throws Exception {
        Node staging = start("staging");
        assertThat(staging.request("mail", "t-3").getString("event")).isEqualTo("lock-won");
        // A node first polls for pending runs after one heartbeat and one command timeout.
        staging.events().await(12, "heartbeat", "mail");
        assertThat(staging.events().count("lock-won", "feed")).isZero();
        eventually("reported", () -> status(staging).contains("copied from the database"));
        assertThat(new JsonObject(status(staging)).getValue("nodes"))
                .asString()
                .contains("staging-node")
                .doesNotContain("production-node");

        assertThat(staging.request("feed", "t-1").getString("reason")).isEqualTo("trigger");
        eventually("resolved", () -> !status(staging).contains("copied from the database"));
    }

    @Test
    void runWhoseLedgerNamesNoDatabaseIsTakenOver() throws Exception {
        mysql.query("UPDATE indexer_lock SET ledger = REPLACE(ledger, ',\"database\":\"production\"', '')");
        assertThat(start("staging").events().first("lock-won", "feed").getString("reason"))
                .isEqualTo("takeover");
        assertThat(mysql.query("SELECT ledger FROM indexer_lock WHERE name = 'indexer_lock:feed'"))
                .contains("\"database\":\"staging\"");
    }

    private static String status(Node node) throws Exception {
        return node.http("GET", "/api/status").body();
    }

    private Node start(String database) throws Exception {
        String stores = "redis: { topology: none }%nmysql: { uri: '%s' }%n"
                .formatted(MariadbProcess.shared().uri(database));
        Node node = new Node(Fleet.configuration(database + "-node", stores + Fleet.settings("10s", "feed", "mail")));
        nodes.add(node);
        node.deploy();
        node.awaitReady();
        return node;
    }
}
