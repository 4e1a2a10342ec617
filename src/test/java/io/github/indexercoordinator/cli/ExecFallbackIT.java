package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.Eventually.answer;
import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.testing.Leases;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code exec} with Redis and MySQL. It must keep working while one of them is down. */
@Tag("slow")
final class ExecFallbackIT extends TwoStores {
    private static final Duration LONGER_THAN_THE_TTL = Duration.ofSeconds(4);

    @Test
    void execAcquiresAndReleasesTheLockInBothStores() throws Exception {
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec price -- work");
        Command command = site.launcher.next();
        assertTrue(inRedis("price").startsWith("web1:"));
        assertEquals(inRedis("price"), inMysql("price"));
        assertEquals(inRedis("group.catalog"), inMysql("group.catalog"));
        command.exit(3);
        CommandResult result = ended(exec);
        assertEquals(3, result.exitCode());
        assertEquals("", result.err());
        assertEquals("null", inRedis("price"));
        assertEquals("", inMysql("price"));
    }

    @Test
    void lockHeldInOnlyOneStoreBlocksExec() throws Exception {
        lockInMysql("price", WEB2);
        CommandResult result = site.run("exec price -- work");
        assertEquals(ExitCode.HELD.value(), result.exitCode());
        assertTrue(result.err().startsWith("price is held by web2"), result.err());
        assertEquals("null", inRedis("price"));
        assertTrue(site.launcher.idle());
    }

    @Test
    void execWaitsUntilBothStoresAreFree() throws Exception {
        lockInMysql("price", WEB2);
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec --wait price -- work");
        eventually(
                "it has tried and given back",
                () -> site.probe.calls("evalsha") > 2 && inRedis("price").equals("null"));
        mysql.query("UPDATE indexer_lock SET expires_at = 0");
        Command command = site.launcher.next();
        assertEquals(inRedis("price"), inMysql("price"));
        command.exit(0);
        assertEquals(0, ended(exec).exitCode());
    }

    @Test
    void execLocksInMysqlWhileRedisIsDown() throws Exception {
        site.redis.kill();
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec price -- work");
        Command command = site.launcher.next();
        assertTrue(inMysql("price").startsWith("web1:"));
        assertEquals(ExitCode.HELD.value(), site.run("exec price -- work").exitCode(), "two at a time without Redis");
        command.exit(0);
        CommandResult result = ended(exec);
        assertEquals(0, result.exitCode());
        assertTrue(result.err().startsWith("redis is unavailable ("), result.err());
        assertTrue(result.err().endsWith("); price, group.catalog: locked in mysql only\n"), result.err());
        assertEquals("", inMysql("price"));
    }

    @Test
    void execStartsNothingWhileMysqlDoesNotRespond() throws Exception {
        mariadb.freeze();
        CommandResult result = ended(site.typeInBackground("exec -q price -- work"));
        assertEquals(69, result.exitCode());
        assertTrue(result.err().contains("MySQL, which grants the locks, is unavailable"), result.err());
        assertEquals("null", inRedis("price"));
    }

    @Test
    @Tag(Leases.EXPIRY)
    void execSurvivesARedisOutageLongerThanTheTtl() throws Exception {
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec price -- work");
        Command command = site.launcher.next();
        site.redis.kill();
        assertLeaseOutlastsTtl(command);
        site.redis.start();
        eventually("it is held in Redis again", () -> inRedis("price").startsWith("web1:"));
        command.exit(0);
        assertEquals(0, ended(exec).exitCode());
        assertEquals("null", inRedis("price"));
    }

    @Test
    @Tag(Leases.EXPIRY)
    void execSurvivesAMysqlOutageLongerThanTheTtl() throws Exception {
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec price -- work");
        Command command = site.launcher.next();
        mariadb.freeze();
        assertLeaseOutlastsTtl(command);
        command.exit(0);
        assertEquals(0, ended(exec).exitCode());
        assertEquals("null", inRedis("price"));
    }

    @Test
    @Tag(Leases.EXPIRY)
    void execStopsItsCommandWhenBothStoresAreDown() throws Exception {
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec price -- work");
        Command command = site.launcher.next();
        site.redis.kill();
        mariadb.freeze();
        answer(command.stopped());
        command.exit(143);
        CommandResult result = ended(exec);
        assertEquals(ExitCode.LOCK_LOST.value(), result.exitCode());
        assertTrue(result.err().contains("the lease is lost (stores silent)"), result.err());
    }

    @Test
    void execFailsWhileARequiredStoreIsDown() throws Exception {
        String uri = site.redis.uri();
        site.redis.kill();
        CommandResult result = execWith("redis: { waitAfterStart: false, uris: [%s], required: true }".formatted(uri));
        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode());
        assertTrue(result.err().startsWith("a required lock store is unavailable: "), result.err());
        assertTrue(site.launcher.idle());
        assertEquals("", inMysql("price"));
    }

    @Test
    void execWorksWithMysqlAsTheOnlyStore() throws Exception {
        lockInMysql("price", WEB2);
        CommandResult held = execWith("redis: { topology: none }");
        assertEquals(ExitCode.HELD.value(), held.exitCode(), held.err());
        done("release price --force --now");
        CommandResult result = execWith("redis: { topology: none }");
        assertEquals(0, result.exitCode());
        assertEquals("", result.err());
    }

    @Test
    void execRunsNothingWhileAllStoresAreDown() throws Exception {
        site.redis.kill();
        mariadb.freeze();
        CommandResult result = site.run("exec price -- work");
        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode());
        assertTrue(result.err().startsWith("no lock store responds: no connection to Redis"), result.err());
        assertTrue(result.err().contains("; no session with MySQL"), result.err());
        assertTrue(site.launcher.idle());
    }

    /** Runs {@code exec} with additional configuration and a command that exits immediately. */
    private CommandResult execWith(String more) throws Exception {
        try (OperationsSite other = with(more)) {
            other.launcher.onStart(command -> command.exit(0));
            return other.run("exec price -- work");
        }
    }

    /** Waits for longer than the TTL, then asserts that the lease is still renewed and the command was not stopped. */
    private static void assertLeaseOutlastsTtl(Command command) throws Exception {
        Duration start = Duration.ofNanos(System.nanoTime());
        eventually("renewed", () -> {
            int terms = command.terms().size();
            return Duration.ofNanos(System.nanoTime()).minus(start).compareTo(LONGER_THAN_THE_TTL) > 0 && terms > 1;
        });
        int before = command.terms().size();
        eventually("renewed yet", () -> command.terms().size() > before);
        assertFalse(command.stopped().isComplete());
    }
}
