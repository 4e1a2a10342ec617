package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code trigger --wait} with nodes that continue on MySQL while Redis is down. */
final class TriggerFallbackIT {
    private final RedisProcess redis = new RedisProcess();
    private final Vertx vertx = Vertx.vertx();
    private final StringWriter output = new StringWriter();

    @SuppressWarnings("NullAway.Init") // set before each test
    private Fleet fleet;

    @SuppressWarnings("NullAway.Init") // set before each test
    private MysqlProbe mysql;

    private String settings = "";

    @SuppressWarnings("NullAway.Init") // set to the node's configuration
    private Configuration cliConfiguration;

    @BeforeEach
    void start() throws Exception {
        redis.start();
        fleet = Fleet.withLongTimeout(redis);
        String uri = MariadbProcess.shared().uri("trigger" + redis.port());
        mysql = new MysqlProbe(vertx, uri);
        settings = """
                mysql: { uri: "%s", commandTimeout: 5s }
                %s
                """.formatted(uri, Fleet.settings("30s", "price", "stock"));
    }

    @AfterEach
    void stop() throws Exception {
        redis.start();
        fleet.stop();
        redis.close();
        mysql.close();
        answer(vertx.close());
    }

    @Test
    void triggerWaitGoesThroughTheLocalNodeWhileRedisIsDown() throws Exception {
        Node node = node();
        redis.kill();
        node.events().first("store-down", null);
        node.awaitReady();
        CompletableFuture<Integer> trigger = type("trigger price --wait --node " + node.url());
        Command command = node.command("price");
        assertEquals(
                new JsonArray().add("mysql"),
                node.events().first("lock-won", "price").getJsonArray("stores"));
        command.exit(3);
        assertEquals(1, ended(trigger), output::toString);
        assertTrue(output.toString().endsWith("price: failed\n"), output::toString);
    }

    @Test
    void triggerWaitSurvivesARedisFailureDuringTheRun() throws Exception {
        Node node = node();
        CompletableFuture<Integer> trigger = type("trigger price --wait --node " + node.url());
        Command command = node.command("price");
        node.events().first("lock-won", "price");
        redis.kill();
        node.events().first("store-down", null);
        command.exit(0);
        node.events().first("released", "price");
        assertEquals(0, ended(trigger), output::toString);
        assertTrue(output.toString().endsWith("price: succeeded\n"), output::toString);
    }

    @Test
    void triggerWaitExitsWith75ForAHeldLockWhileRedisIsDown() throws Exception {
        Node node = node();
        redis.kill();
        node.events().first("store-down", null);
        node.request("price", "other");
        Command command = node.command("price");
        assertEquals(75, ended(type("trigger price --wait --node " + node.url())), output::toString);
        command.exit(0);
        node.events().first("released", "price");
    }

    @Test
    void nodeRefusesATriggerCommandFromAnotherFleet() throws Exception {
        Node node = node();
        redis.kill();
        node.events().first("store-down", null);
        cliConfiguration = Fleet.configuration(
                "cli",
                "namespace: \"staging:\"\nredis: { waitAfterStart: false, uris: [" + redis.uri() + "] }\n" + settings);
        assertEquals(64, ended(type("trigger price --wait --node " + node.url())), output::toString);
        assertTrue(output.toString().contains("this node belongs to another fleet"), output::toString);
        assertEquals(0, node.events().count("lock-won", "price"));
    }

    private Node node() throws Exception {
        int before = mysql.otherSessions().size();
        Node node = fleet.start(1, settings).get(0);
        cliConfiguration = node.configuration();
        eventually("it has a session", () -> mysql.otherSessions().size() > before);
        return node;
    }

    private CompletableFuture<Integer> type(String arguments) {
        CliEnvironment host =
                new CliEnvironment(() -> Duration.ofNanos(System.nanoTime()), Map.of(), ScriptedLauncher::new);
        PrintWriter writer = new PrintWriter(output, true);
        return CompletableFuture.supplyAsync(() -> {
            try {
                return CommandLines.create(named -> cliConfiguration, nobody -> 0, host)
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments.split(" "));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    private static int ended(CompletableFuture<Integer> trigger) throws Exception {
        return trigger.get(40, TimeUnit.SECONDS);
    }
}
