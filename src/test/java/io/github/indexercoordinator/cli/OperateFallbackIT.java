package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.StatusPages.unwrapped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.testing.ScriptedLauncher.Command;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code pause}, {@code resume}, {@code release} and {@code status} with Redis and MySQL. */
@Tag("gate")
final class OperateFallbackIT extends TwoStores {
    @Test
    void pauseAndResumeAreWrittenToBothStores() throws Exception {
        assertEquals("customer: paused for 1 h\n", done("pause customer"));
        assertTrue(paused(site.probe.ledger("customer")));
        assertTrue(pausedInMysql());
        assertEquals("customer: resumed\n", done("resume customer"));
        assertFalse(paused(site.probe.ledger("customer")));
        assertFalse(pausedInMysql());
    }

    @Test
    void pauseAndResumeWorkWithAWarningWhileRedisIsDown() throws Exception {
        site.redis.kill();
        CommandResult paused = site.run("pause customer");
        assertEquals(ExitCode.DONE.value(), paused.exitCode());
        assertEquals("customer: paused for 1 h\n", paused.out());
        assertTrue(paused.err().startsWith("redis is unavailable ("), paused.err());
        assertTrue(pausedInMysql());
        CommandResult resumed = site.run("resume customer");
        assertEquals("customer: resumed\n", resumed.out());
        assertTrue(resumed.err().startsWith("redis is unavailable ("), resumed.err());
        assertFalse(pausedInMysql());
    }

    @Test
    void releaseRevokesAnExecLockInBothStores() throws Exception {
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec customer -- work");
        Command command = site.launcher.next();
        String output = done("release customer --force");
        assertTrue(output.startsWith("customer is held by web1"), output);
        assertEquals(inRedis("customer"), inMysql("customer"));
        command.stopped().toCompletionStage().toCompletableFuture().join();
        command.exit(143);
        CommandResult result = ended(exec);
        assertEquals(ExitCode.LOCK_LOST.value(), result.exitCode());
        assertTrue(result.err().contains("the lease is lost (revoked)"), result.err());
    }

    @Test
    void releaseRevokesTheMysqlLockWhileRedisIsDown() throws Exception {
        lockInMysql("customer", WEB2);
        site.redis.kill();
        CommandResult result = site.run("release customer --force");
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        assertTrue(result.out().contains("revoked: web2 stops the run"), result.out());
        assertTrue(result.err().startsWith("redis is unavailable ("), result.err());
        assertTrue(inMysql("customer").startsWith("revoked:"), inMysql("customer"));
        assertTrue(site.run("release customer --force --now").out().endsWith("deleted: customer is free\n"));
        assertEquals("", inMysql("customer"));
    }

    @Test
    void releaseHandlesADifferentHolderInEachStore() throws Exception {
        lockInMysql("customer", WEB2);
        site.probe.command("set", "indexer_lock:customer", "shell:42", "PX", 60_000);
        String output = done("release customer --force");
        assertTrue(output.contains("deleted: customer is free"), output);
        assertTrue(output.contains("revoked: web2"), output);
        assertEquals("null", inRedis("customer"));
        assertTrue(inMysql("customer").startsWith("revoked:"), inMysql("customer"));
    }

    @Test
    void releaseCannotFreeALockHeldWithGetLock() throws Exception {
        done("pause customer"); // creates the job's row
        String database = mysql.query("SELECT DATABASE()");
        assertEquals("1", mysql.query("SELECT GET_LOCK('" + database + "|indexer_lock:customer', 0)"));
        assertTrue(unwrapped(done("status")).contains("that program closes its MySQL connection"), done("status"));
        CommandResult result = site.run("release customer --force");
        assertEquals(ExitCode.HELD.value(), result.exitCode(), result.out());
        assertTrue(
                result.err().contains("only the holder can release this lock: customer is held by '(GET_LOCK of"),
                result.err());
    }

    @Test
    void releaseReportsAStoreThatFailsTheWrite() throws Exception {
        lockInMysql("customer", WEB2);
        mysql.query("""
                CREATE TRIGGER refuse BEFORE UPDATE ON indexer_lock FOR EACH ROW
                IF NEW.owner LIKE 'revoked:%' THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'injected'; END IF""");

        CommandResult result = site.run("release customer --force");

        assertThat(result.err()).contains("may not be revoked", "injected").doesNotContain("only the holder");
        assertThat(result.exitCode()).isEqualTo(ExitCode.UNAVAILABLE.value());
        assertThat(inMysql("customer")).isEqualTo(WEB2);
    }

    @Test
    void releaseRevokesAGroupLockHeldByExec() throws Exception {
        CompletableFuture<CommandResult> exec = site.typeInBackground("exec --group=catalog -- work");
        Command command = site.launcher.next();
        String output = done("release --group catalog --force");
        assertTrue(output.startsWith("group.catalog is held by web1"), output);
        command.stopped().toCompletionStage().toCompletableFuture().join();
        command.exit(143);
        assertEquals(ExitCode.LOCK_LOST.value(), ended(exec).exitCode());
    }

    @Test
    void releasingAGroupAlsoReleasesItsHoldersJobLock() throws Exception {
        site.probe.command("set", "indexer_lock:stock", WEB2, "PX", 60_000);
        site.probe.command("set", "indexer_lock:group.catalog", WEB2, "PX", 60_000);
        site.probe.setLedger(
                "stock", new JsonObject().put("fence", 1).put("run", WEB2).put("tries", 1));
        String output = done("release --group catalog --force --now");
        assertTrue(output.startsWith("group.catalog is held by web2"), output);
        assertEquals("null", inRedis("stock"));
        assertEquals("null", inRedis("group.catalog"));
    }

    @Test
    void releaseRejectsAnUnknownAmbiguousOrMissingTarget() {
        assertEquals(
                ExitCode.USAGE.value(),
                site.run("release --group nobody --force").exitCode());
        assertEquals(
                ExitCode.USAGE.value(),
                site.run("release price --group catalog --force").exitCode());
        assertEquals(ExitCode.USAGE.value(), site.run("release --force").exitCode());
    }

    @Test
    void statusShowsOneRowWhenTheStoresAgree() throws Exception {
        assertThat(done("status customer")).endsWith("""
                JOB       STATE  LAST RUN
                customer  idle   no run recorded

                No running node was found. This status was read directly from the lock stores.
                """);
    }

    @Test
    void statusShowsWhereTheStoresDisagree() throws Exception {
        lockInMysql("customer", WEB2);
        String text = done("status -v");
        assertTrue(text.contains("\ncustomer: free in redis, held by web2 in mysql\n"), text);
        JsonObject status = status();
        assertEquals("running", status.getString("state"));
        JsonObject stores = status.getJsonObject("stores");
        assertEquals(false, stores.getJsonObject("redis").getBoolean("held"));
        assertEquals("web2", stores.getJsonObject("mysql").getString("holder"));
    }

    @Test
    void statusEscapesControlCharactersInAnExternalLockValue() throws Exception {
        site.probe.command("set", "indexer_lock:customer", "x\u001b[2J", "PX", 60_000);
        String text = done("status -v");
        assertTrue(text.contains("\ncustomer: held by 'x\\u001b[2J'"), text);
        assertFalse(text.contains("\u001b"), text);
    }

    @Test
    void statusWithoutRedisShowsLocksAndNodesAndMarksTheRestUnknown() throws Exception {
        lockInMysql("customer", WEB2);
        site.redis.kill();
        String text = unwrapped(done("status customer"));
        assertThat(text).containsPattern("customer  running  .* on web2");
        assertTrue(text.contains("  redis is unavailable to this host, and jobs run without it: "), text);
        assertThat(done("status --json")).contains("\"missing\":[]", "\"kind\":\"no-nodes\"");
        JsonObject status = status();
        assertNull(status.getValue("skipped24h"));
        assertNull(status.getJsonObject("stores").getJsonObject("redis").getValue("held"));
        assertEquals(true, status.getJsonObject("stores").getJsonObject("mysql").getBoolean("held"));
    }

    @Test
    void statusWithoutAStoreOrNodeFailsWithOneLine() throws Exception {
        site.redis.kill();
        mariadb.freeze();
        CommandResult result = site.run("status --node http://127.0.0.1:1");
        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode());
        assertTrue(
                result.err().matches("no lock store responds: .*; no node at http://127.0.0.1:1: cannot connect .*\n"),
                result.err());
    }

    private JsonObject status() {
        return new JsonObject(done("status customer --json"))
                .getJsonArray("indexers")
                .getJsonObject(0);
    }

    private boolean pausedInMysql() throws Exception {
        return paused(
                new JsonObject(mysql.query("SELECT ledger FROM indexer_lock WHERE name = 'indexer_lock:customer'")));
    }

    private static boolean paused(JsonObject ledger) {
        return ledger.getLong("pausedUntil", 0L) > 0;
    }
}
