package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code pause} and {@code resume} on a real Redis. */
final class PauseIT extends OneRedis {
    @Test
    void pauseIsStoredWithItsReasonUserAndExpiry() throws Exception {
        assertEquals("price: paused for 30 min\n", done("pause price --for 30m --reason deploy"));
        JsonObject ledger = site.probe.ledger("price");
        assertEquals("deploy", ledger.getString("pauseReason"));
        assertTrue(ledger.getString("pausedBy").endsWith("@web1"), ledger::encode);
        long left = ledger.getLong("pausedUntil") / 1000 - System.currentTimeMillis();
        assertTrue(left > 1_700_000 && left <= 1_800_000, () -> left + " ms");
    }

    @Test
    void allOptionPausesAndResumesEveryJob() throws Exception {
        assertEquals("price: paused for 1 h\nstock: paused for 1 h\n", done("pause --all"));
        assertEquals("price: resumed\n", done("resume price"));
        assertEquals("stock: resumed\n", done("resume --all"));
        assertEquals("No job needed to be resumed.\n", done("resume --all"));
        assertEquals("price: was not paused\n", done("resume price"));
    }

    @Test
    void allOptionCoversTheJobsOfEveryBatch() throws Exception {
        List<String> jobs =
                IntStream.rangeClosed(1, 20).mapToObj(i -> "job" + i).toList();
        site.close();
        site = new OperationsSite(directory, String.join(": {}, ", jobs) + ": {}");

        assertThat(done("pause --all").lines())
                .containsExactlyElementsOf(
                        jobs.stream().map(job -> job + ": paused for 1 h").toList());
        for (String job : jobs) {
            assertThat(site.probe.ledger(job).fieldNames()).as(job).contains("pausedUntil");
        }
        assertThat(done("resume --all").lines())
                .containsExactlyElementsOf(
                        jobs.stream().map(job -> job + ": resumed").toList());
    }

    @Test
    void pauseNamesTheNodeThatStillHoldsTheLock() throws Exception {
        site.probe.command("set", "indexer_lock:stock", "web2:1:0123456789abcdef", "PX", 60_000);
        assertEquals("stock: paused for 1 h; web2 keeps the lock\n", done("pause stock"));

        site.probe.setLedger(
                "stock",
                JsonObject.of(
                        "fence",
                        1,
                        "run",
                        "web2:1:0123456789abcdef",
                        "last",
                        JsonObject.of("node", "web2", "startedAt", 1)));
        assertEquals("stock: paused for 2 h; the current run on web2 continues\n", done("pause stock --for 2h"));
    }

    @Test
    void triggerOfAPausedJobReportsThatNothingStarts() throws Exception {
        assertEquals("price: paused for 30 min\n", done("pause price --for 30m --reason deploy"));
        ScriptedNode web2 = new ScriptedNode(
                site.vertx,
                site.redis.uri(),
                "web2",
                ScriptedNode.event("skipped").put("reason", "paused"));
        String output = done("trigger price stock");
        assertEquals(2, web2.received().getJsonArray("indexer").size());
        assertTrue(output.contains("\nprice is paused by "), output);
        // The remaining time of the pause decreases while the command starts.
        assertTrue(output.matches("(?s).*@web1 for (30|29) min: deploy; this trigger starts nothing\n.*"), output);
        assertTrue(output.contains("\n  -> indexer-coordinator resume price\n"), output);
        assertEquals("", done("trigger -q price"));
    }

    @Test
    void lineBreakInAReasonStartsNoLine() throws Exception {
        assertThat(done("pause price --for 2h --reason one\ntwo")).isEqualTo("price: paused for 2 h\n");
        var unused = new ScriptedNode(
                site.vertx,
                site.redis.uri(),
                "web2",
                ScriptedNode.event("skipped").put("reason", "paused"));

        assertThat(done("trigger price")).contains(": one\\u000atwo; this trigger starts nothing\n");
        assertThat(done("pause price --for 1h")).contains("(one\\u000atwo)");
    }

    @Test
    void execRunsWhileTheJobIsPaused() throws Exception {
        assertEquals("price: paused for 1 h\n", done("pause price"));
        CompletableFuture<CommandResult> exec = CompletableFuture.supplyAsync(() -> site.run("exec price -- true"));
        site.launcher.next().exit(0);
        assertEquals(ExitCode.DONE.value(), exec.get(20, TimeUnit.SECONDS).exitCode());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"pause", "pause price --all", "pause price --for 8d", "pause price --for 0s", "pause nobody"})
    void invalidPauseArgumentsExitWith64(String arguments) throws Exception {
        assertEquals(ExitCode.USAGE.value(), site.run(arguments).exitCode());
        assertEquals("0", site.probe.command("dbsize"));
    }

    @Test
    void pauseFailsWhileTheStoreIsDown() throws Exception {
        site.redis.kill();
        CommandResult result = site.run("pause price");
        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode());
        assertTrue(result.err().startsWith("no lock store responds: "), result.err());
    }

    private String done(String arguments) throws Exception {
        CommandResult result = site.run(arguments);
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        return result.out().replace("\r", "");
    }
}
