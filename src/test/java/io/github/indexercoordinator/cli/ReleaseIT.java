package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.host.ThisUser;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code release} on a real Redis. */
@Tag("gate")
final class ReleaseIT extends OneRedis {
    private static final String KEY = "indexer_lock:price";
    private static final String WEB2 = "web2:7:0123456789abcdef";

    @Test
    void releaseShowsTheHolderAndRevokesTheLockForItsRemainingTtl() throws Exception {
        site.probe.command("set", KEY, WEB2, "PX", 60_000);
        String output = done("release price --force");
        assertTrue(output.startsWith("price is held by web2; its lease expires in "), output);
        assertTrue(output.contains("revoked: web2 stops the run without a retry"), output);
        String token = site.probe.command("get", KEY);
        assertEquals("revoked:" + WEB2, token);
        long left = Long.parseLong(site.probe.command("pttl", KEY));
        assertTrue(left > 30_000 && left <= 60_000, () -> left + " ms");
        JsonObject status = new JsonObject(done("status price --json"))
                .getJsonArray("indexers")
                .getJsonObject(0);
        assertEquals("paused", status.getString("state"));
    }

    @Test
    void historyRecordsWhoRevokedALock() throws Exception {
        site.probe.command("set", KEY, WEB2, "PX", 60_000);
        done("release price --force");
        String history = site.probe.command("xrange", "indexer:history", "-", "+");
        assertTrue(history.contains("\"event\":\"lock-revoked\""), history);
        assertTrue(history.contains("\"by\":\"" + ThisUser.nameOrUid() + "@web1\""), history);
        assertTrue(history.contains("\"holderOwner\":\"" + WEB2 + "\""), history);
    }

    @Test
    void alreadyRevokedLockIsDeletedOnlyWithNow() throws Exception {
        site.probe.command("set", KEY, "revoked:" + WEB2, "PX", 60_000);
        String output = done("release price --force");
        assertTrue(output.startsWith("price was revoked; it is free in "), output);
        assertEquals("1", site.probe.command("exists", KEY));
        done("release price --force --now");
        assertEquals("0", site.probe.command("exists", KEY));
    }

    @Test
    void releaseNowWarnsOfOverlapAndDeletesTheLock() throws Exception {
        site.probe.command("set", KEY, WEB2, "PX", 60_000);
        String output = done("release price --force --now");
        assertTrue(output.contains("two runs may overlap"), output);
        assertTrue(output.endsWith("deleted: price is free\n"), output);
        assertEquals("0", site.probe.command("exists", KEY));
    }

    @Test
    void releaseDeletesAnExternalLockWithoutTtlOrOfAnyType() throws Exception {
        site.probe.command("set", KEY, "shell:42:9981");
        assertTrue(done("release price --force").contains("(an external program)"));
        assertEquals("0", site.probe.command("exists", KEY));
        site.probe.command("hset", KEY, "a", "b");
        done("release price --force");
        assertEquals("0", site.probe.command("exists", KEY));
    }

    @Test
    @Tag("slow")
    void releaseStopsTheCommandOfExec() throws Exception {
        CompletableFuture<CommandResult> exec = CompletableFuture.supplyAsync(() -> site.run("exec price -- true"));
        var command = site.launcher.next();
        done("release price --force");
        command.stopped().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
        command.exit(143);
        CommandResult result = exec.get(20, TimeUnit.SECONDS);
        assertEquals(ExitCode.LOCK_LOST.value(), result.exitCode());
        assertTrue(result.err().contains("the lease is lost (revoked)"), result.err());
        assertEquals("null", site.probe.command("get", KEY), "the lock is free once the processes have exited");
    }

    @Test
    void releaseOfAFreeLockDoesNothing() throws Exception {
        assertEquals("price is free; nothing to release\n", done("release price --force"));
    }

    @Test
    void releaseWithoutForceOnlyNamesTheHolder() throws Exception {
        site.probe.command("set", KEY, WEB2, "PX", 60_000);
        CommandResult result = site.run("release price");
        assertEquals(ExitCode.USAGE.value(), result.exitCode());
        assertTrue(result.err().startsWith("price is held by web2; "), result.err());
        assertTrue(result.err().contains("add --force"), result.err());
        assertEquals(WEB2, site.probe.command("get", KEY));
    }

    @CanIgnoreReturnValue
    private String done(String arguments) throws Exception {
        CommandResult result = site.run(arguments);
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        return result.out().replace("\r", "");
    }
}
