package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static io.github.indexercoordinator.testing.StatusPages.unwrapped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When no lock store responds, {@code status} shows what a node has observed itself. */
@Tag("gate")
final class NodeObservationsIT {
    private final RedisProcess redis = new RedisProcess();
    private final Fleet fleet = new Fleet(redis);

    @AfterEach
    void stop() throws Exception {
        redis.start();
        fleet.stop();
        redis.close();
    }

    @Test
    void statusShowsTheNodesOwnViewWhileRedisIsDown() throws Exception {
        redis.start();
        Node node = fleet.start("web1", Fleet.settings("20s", "price", "stock", "search"));
        for (String id : new String[] {"t-1", "t-2"}) {
            node.request("price", id);
            Command failing = node.command("price");
            failing.print("SQLSTATE[HY000] not-a-secret gone away");
            failing.exit(1);
            node.events().await(id.equals("t-1") ? 1 : 2, "released", "price");
        }
        eventually(
                "the node has read both failures",
                () -> node.http("GET", "/api/status").body().contains("2 times"));
        node.request("stock");
        redis.kill();
        node.events().first("store-down", null);
        // A busy node returns its previous report.
        eventually(
                "the report has the outage",
                () -> node.http("GET", "/api/status").body().contains("\"source\":\"node\""));

        String text = unwrapped(status(node, ""));
        assertThat(text)
                .startsWith("no lock store responds: ")
                .contains(
                        "only what node web1 knows",
                        "[store-down",
                        "price failed 2 times in a row, all on web1: SQLSTATE[HY000] *** gone away");
        assertTrue(text.matches("(?s).*\nprice +unknown +failed on web1 .*"), text);
        assertTrue(text.matches("(?s).*\nsearch +unknown +unknown\n.*"), text);
        assertTrue(text.matches("(?s).*\nstock +running +started on web1 .*"), text);
        assertTrue(status(node, " price").contains("\n  SQLSTATE[HY000] *** gone away\n"), status(node, " price"));

        JsonObject json = new JsonObject(status(node, " --json price"));
        assertTrue(json.getString("partial").startsWith("no lock store responds: "), json::encode);
        JsonObject price = json.getJsonArray("indexers").getJsonObject(0);
        assertNull(price.getValue("held"));
        assertEquals(2, price.getJsonObject("lastRun").getInteger("failures"));
    }

    @Test
    void commandsQueryTheNodeDirectlyWithoutASharedStore() throws Exception {
        Node alone = new Node(
                Fleet.configuration("web1", "redis: { topology: none }\n" + Fleet.settings("20s", "price", "stock")));
        alone.deploy();
        alone.awaitReady();
        try {
            alone.request("price");
            eventually("the report has the run", () -> status(alone, "").contains("started on web1"));
            String text = status(alone, "");
            assertTrue(text.matches("(?s).*\nprice +running +started on web1 .*\nstock +idle .*"), text);
            String moment = type(alone, "contention price --at " + Instant.now());
            assertTrue(moment.contains(" web1: price started, run "), moment);
        } finally {
            alone.stop();
        }
    }

    private static String status(Node node, String more) throws Exception {
        return type(node, "status" + more);
    }

    private static String type(Node node, String command) throws Exception {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CliEnvironment host = new CliEnvironment(SystemBootClock.ofThisHost(), Map.of(), ScriptedLauncher::new);
        int code = CommandLines.create(named -> node.configuration(), nobody -> 0, host)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute((command + " --node " + node.url()).split(" "));
        assertEquals(0, code, err::toString);
        return out.toString();
    }
}
