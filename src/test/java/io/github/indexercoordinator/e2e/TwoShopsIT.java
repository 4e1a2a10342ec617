package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.testing.BrowserPage;
import io.github.indexercoordinator.testing.Chromium;
import io.github.indexercoordinator.testing.LogCapture;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two shops share one Redis without namespaces. The nodes of each shop warn about those of the other. */
@Tag("slow")
final class TwoShopsIT {
    private final RedisProcess redis = new RedisProcess();
    private final Vertx vertx = Vertx.vertx();
    private Fleet fleet = new Fleet(redis);

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = new Fleet(redis);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
        answer(vertx.close());
    }

    @Test
    void nodesOfAnotherShopAreNamedInTheLogAndOnTheDashboard() throws Exception {
        try (LogCapture log = new LogCapture("io.github.indexercoordinator.node")) {
            Node one = fleet.start("web1", shop("shop1"));
            Node same = fleet.start("web2", shop("shop1"));
            Node other = fleet.start("web3", shop("shop2"));
            eventually("the newcomer tells of both", () -> warnings(other).size() == 2);
            assertTrue(warnings(other).get(0).startsWith("web1 "), warnings(other)::toString);
            assertTrue(warnings(other).get(1).startsWith("web2 "), warnings(other)::toString);
            assertTrue(warnings(other).get(0).contains("give each shop a namespace"), warnings(other)::toString);
            eventually("both are logged", () -> log.messages(Level.WARN).containsAll(warnings(other)));
            for (Node node : List.of(one, same)) {
                eventually(
                        node.name() + " names the newcomer",
                        () -> !warnings(node).isEmpty());
                assertThat(warnings(node)).singleElement().asString().startsWith("web3 ");
            }
            isOnTheDashboard(other);
        }
    }

    private static void isOnTheDashboard(Node node) throws Exception {
        if (Chromium.present()) {
            try (Chromium browser = Chromium.start()) {
                BrowserPage page = browser.page();
                page.open(node.url());
                page.awaitText("#attention-list", "give each shop a namespace of its own");
                page.awaitText("#attention-list", "stop all of its nodes first");
            }
        }
    }

    private String shop(String database) throws Exception {
        String uri = MariadbProcess.shared().uri(database);
        new MysqlProbe(vertx, uri).close(); // creates the database
        return "mysql: { uri: \"%s\" }%n".formatted(uri) + Fleet.settings("30s", "price");
    }

    private static List<String> warnings(Node node) throws Exception {
        return new JsonObject(node.http("GET", "/api/locks").body())
                .getJsonArray("warnings").stream().map(String::valueOf).toList();
    }
}
