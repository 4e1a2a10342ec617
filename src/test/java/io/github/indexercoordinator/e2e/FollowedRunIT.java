package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.CliEnvironment;
import io.github.indexercoordinator.cli.CommandLines;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.testing.ScriptedLauncher;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * {@code trigger --wait}, {@code logs} and {@code status} follow a run on any node, also through a handoff or takeover.
 */
@Tag("slow")
final class FollowedRunIT {

    private final RedisProcess redis = new RedisProcess();
    private final StringWriter output = new StringWriter();
    private Fleet fleet = new Fleet(redis);
    private String settings = "";

    @BeforeEach
    void start(TestInfo test) throws Exception {
        redis.start();
        fleet = new Fleet(redis);
        settings = Fleet.settings(Leases.ttl(test, "3s"), "price");
        fleet.start(3, settings);
    }

    @AfterEach
    void stop() throws Exception {
        fleet.stop();
        redis.close();
    }

    @Test
    void triggerWaitFollowsARunThroughAHandoff() throws Exception {
        CompletableFuture<Integer> waiting = runCommand("trigger", "price", "--wait");
        Node first = fleet.holder("price");
        Command command = first.command("price");
        eventually("the others have skipped it", () -> fleet.count("skipped", "price") == 2);
        Future<Void> stopping = first.undeploy();
        answer(command.stopped());
        command.exit(143);
        answer(stopping);
        fleet.holder("price").command("price").exit(0);
        assertEquals(0, waiting.get(30, TimeUnit.SECONDS));
    }

    @Test
    @Tag(Leases.EXPIRY)
    void triggerWaitFollowsARunThroughATakeover() throws Exception {
        CompletableFuture<Integer> waiting = runCommand("trigger", "price", "--wait");
        Node first = fleet.holder("price");
        Command command = first.command("price");
        String owner = first.events().first("lock-won", "price").getString("owner");
        fleet.cut(first);
        answer(command.stopped());
        command.exit(143);
        fleet.holderOtherThan("price", owner).command("price").exit(3);
        assertEquals(1, waiting.get(30, TimeUnit.SECONDS));
    }

    @Test
    void twoWaitsForTheSameTriggerIdGetTheSameResult() throws Exception {
        CompletableFuture<Integer> one = runCommand("trigger", "price", "--wait", "--id", "t-1");
        Command command = fleet.holder("price").command("price");
        CompletableFuture<Integer> other = runCommand("trigger", "price", "--wait", "--id", "t-1");
        eventually("all have heard both", () -> fleet.count("skipped", "price") == 5);
        command.exit(0);
        assertEquals(0, one.get(30, TimeUnit.SECONDS));
        assertEquals(0, other.get(30, TimeUnit.SECONDS));
    }

    @Test
    void triggerWaitExitsWith76WhenTheLockIsRevoked() throws Exception {
        CompletableFuture<Integer> waiting = runCommand("trigger", "price", "--wait");
        Command command = fleet.holder("price").command("price");
        assertEquals(0, runCommand("release", "price", "--force").get(30, TimeUnit.SECONDS));
        answer(command.stopped());
        assertEquals(76, waiting.get(30, TimeUnit.SECONDS));
        command.exit(143);
    }

    @Test
    void logsCommandFollowsTheMaskedOutputOfARunOnAnyNode() throws Exception {
        CompletableFuture<Integer> following = runCommand("logs", "price", "--follow");
        eventually("it waits", () -> output.toString().contains("waiting for its next run"));
        fleet.trigger("price", "t-1");
        Command command = fleet.holder("price").command("price");
        command.print("one with not-a-secret");
        eventually("the line is there", () -> output.toString().contains("one with ***\n"));
        command.print("two");
        command.exit(0);
        assertEquals(0, following.get(30, TimeUnit.SECONDS));
        assertTrue(
                output.toString().matches("(?s).*one with \\*{3}\ntwo\n.{19} web\\d: price succeeded .*"),
                output::toString);

        output.getBuffer().setLength(0);
        assertEquals(0, runCommand("logs", "price").get(30, TimeUnit.SECONDS));
        assertTrue(output.toString().startsWith("one with ***\ntwo\n"), output::toString);
    }

    @Test
    void statusShowsTheLastOutputOfARunningJob() throws Exception {
        fleet.trigger("price", "t-1");
        Node node = fleet.holder("price");
        Command command = node.command("price");
        command.print("waiting for the lock of /media");
        assertEquals(0, runCommand("status", "price").get(30, TimeUnit.SECONDS));
        assertTrue(
                output.toString()
                        .matches(
                                "(?s).*\nprice is running on web\\d; no output for \\d+ s:\n  waiting for the lock of /media\n.*"),
                output::toString);
        assertEquals(0, runCommand("logs", "price").get(30, TimeUnit.SECONDS));
        assertTrue(output.toString().contains("Still running, with no output for "), output::toString);
        command.exit(0);
        node.events().first("released", "price");
    }

    private CompletableFuture<Integer> runCommand(String... words) throws Exception {
        Configuration configuration = Fleet.configuration(
                "cli", "redis: { waitAfterStart: false, uris: [\"%s\"] }%n".formatted(redis.uri()) + settings);
        CliEnvironment host = new CliEnvironment(SystemBootClock.ofThisHost(), Map.of(), ScriptedLauncher::new);
        PrintWriter out = new PrintWriter(output, true);
        return CompletableFuture.supplyAsync(() -> CommandLines.create(named -> configuration, node -> 0, host)
                .setOut(out)
                .setErr(out)
                .execute(words));
    }
}
