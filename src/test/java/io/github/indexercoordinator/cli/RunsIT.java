package io.github.indexercoordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.CommandLoop;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.monitor.fleet.FleetSources;
import io.github.indexercoordinator.monitor.fleet.members.MemberRegistry;
import io.github.indexercoordinator.node.Servers;
import io.github.indexercoordinator.testing.RedisProcess;
import io.github.indexercoordinator.time.SystemBootClock;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code runs} and {@code logs} on a real Redis, with history entries like those that nodes write. */
@Tag("slow")
final class RunsIT extends OneRedis {
    @Test
    void runsListsEachRunOnceNewestFirst() throws Exception {
        Instant now = Instant.now();
        run("aaaa", now.minus(Duration.ofMinutes(20)), "succeeded", "");
        run("bbbb", now.minus(Duration.ofMinutes(10)), "failed", "connecting\nSQLSTATE[HY000] gone away\n\nusage\n");
        append("indexer:history", event("lock-won", now).put("runId", "cccc"));

        String text = done("runs");
        assertTrue(
                text.matches("(?s)STARTED .*cccc  lost: no end.*"
                        + "price +web1  30 s  bbbb  failed: SQLSTATE\\[HY000] gone away\n.*aaaa  succeeded\n"),
                text);
        assertEquals(3, done("runs price --json").lines().count());
        assertEquals("No runs found in the last 24 h.\n", done("runs stock"));
        assertTrue(done("runs --since 15m").lines().count() == 3, text);
    }

    @Test
    void runOfADeadNodeIsListedAsTakenOver() throws Exception {
        Instant now = Instant.now();
        append("indexer:history", event("lock-won", now.minusSeconds(60)).put("runId", "aaaa"));
        append(
                "indexer:history",
                event("lock-won", now).put("runId", "bbbb").put("node", "web2").put("previousRunId", "aaaa"));
        String text = done("runs");
        assertTrue(text.contains("aaaa  lost: taken over by web2\n"), text);
    }

    @Test
    void outputOfARunThatLostItsLockIsNotShownAsTheReason() throws Exception {
        run("aaaa", Instant.now().minusSeconds(60), "lock-lost", "image 120 of 300\n");
        assertTrue(done("runs").endsWith("aaaa  lock-lost\n"), done("runs"));
    }

    @Test
    void runsShowsWhyARunLostItsLock() throws Exception {
        Instant at = Instant.now().minusSeconds(60);
        append(
                "indexer:history",
                event("lock-revoked", at)
                        .put("holderOwner", "web1:7:0123456789abcdef")
                        .put("by", "deploy@web2"));
        lost("0123456789abcdef", "revoked", at.plusSeconds(1));
        lost("bbbb", "taken", at.plusSeconds(3));
        String text = done("runs");
        assertTrue(text.contains("0123456789abcdef  cancelled by deploy@web2\n"), text);
        assertTrue(text.contains("bbbb              lock-lost: taken\n"), text);
        assertThat(text).containsPattern("\n\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d  price ");
        assertThat(done("runs --json")).contains("\"outcome\":\"lock-lost\",\"detail\":\"revoked by deploy@web2\"");
        assertThat(site.run("logs price --run=0123456789abcdef").err()).contains("price cancelled by deploy@web2");
    }

    @Test
    void partlyReadHistoryIsReportedAsIncomplete() throws Exception {
        hideUptime();
        run("aaaa", Instant.now().minus(Duration.ofDays(2)), "succeeded", "");
        assertThat(site.run("runs price").err()).isEmpty();
        site.probe.command(
                "eval",
                "for i = 1, 51001 do redis.call('xadd', 'indexer:history', '*', 'event', '{}') end return 1",
                "0");
        assertThat(site.run("runs price").err()).contains("may be missing");
    }

    @Test
    void runsAndLogsPointToOtherNodesDisksAfterDataLoss() throws Exception {
        hideUptime();
        run("aaaa", Instant.now().minus(Duration.ofDays(2)), "succeeded", "");
        site.probe.command("flushall");

        for (String command : List.of("runs", "runs --failed", "logs price", "logs price --full")) {
            assertThat(site.run(command).err())
                    .as(command)
                    .contains(
                            command.startsWith("runs") ? "Runs before 20" : "Events before 20",
                            "may be missing; other nodes' disks");
        }
    }

    @Test
    void logsWarnsThatASnapshotMayLackANewerRun() throws Exception {
        output("aaaa", "the first\n");
        run("aaaa", Instant.now().minus(Duration.ofHours(1)), "failed", "");

        CommandResult logs = site.run("logs price");

        assertThat(logs.out()).isEqualTo("the first\n");
        assertThat(logs.err()).contains("may be a newer run", "other nodes' disks");
        hideUptime();
        assertThat(site.run("logs price").err()).doesNotContain("newer");
    }

    @Test
    void logsTrustsALedgerThatConfirmsTheNewestRun() throws Exception {
        output("aaaa", "the first\n");
        Instant start = Instant.now().minus(Duration.ofHours(1));
        run("aaaa", start, "failed", "");
        JsonObject last = JsonObject.of(
                "node",
                "web1",
                "startedAt",
                start.toEpochMilli(),
                "outcome",
                "failed",
                "endedAt",
                start.toEpochMilli() + 1);
        site.probe.setLedger("price", JsonObject.of("format", 2, "fence", 1, "run", "aaaa", "last", last));

        CommandResult logs = site.run("logs price");

        assertThat(logs.out()).isEqualTo("the first\n");
        assertThat(logs.err()).doesNotContain("newer");
    }

    @Test
    void logsOfAnUnknownRunPointsToTheRetentionSettings() {
        CommandResult logs = site.run("logs price --run=0h3kq9c1m2t7v5ab");

        assertThat(logs.exitCode()).isEqualTo(ExitCode.USAGE.value());
        assertThat(logs.err()).contains("output.keep", "output.maxSize");
    }

    @Test
    void aFailedExecIsListedWithItsExitCode() throws Exception {
        Instant at = Instant.now().minusSeconds(60);
        for (String source : List.of("exec", "http")) {
            at = at.plusSeconds(1);
            append(
                    "indexer:history",
                    event("released", at)
                            .put("runId", "by-" + source)
                            .put("source", source)
                            .put("outcome", "failed")
                            .put("exitCode", 3));
        }

        assertThat(done("runs")).contains("by-exec  exec failed: exit code 3\n", "by-http  failed: exit code 3\n");
    }

    /** Denies INFO. Otherwise, entries that are older than the server's uptime appear to come from a snapshot. */
    private void hideUptime() throws Exception {
        site.redis.command("ACL", "SETUSER", "default", "-info");
    }

    private void lost(String id, String cause, Instant at) throws Exception {
        append("indexer:history", event("lock-lost", at).put("runId", id).put("cause", cause));
        append(
                "indexer:history",
                event("released", at.plusSeconds(1)).put("runId", id).put("outcome", "lock-lost"));
    }

    @Test
    void logsReadsTheOutputOfAFailedRunFromRedis() throws Exception {
        output("aaaa", "the first\n");
        output("bbbb", "the second\n\u001b[31mred\n");
        run("bbbb", Instant.now().minusSeconds(60), "failed", "");

        assertEquals("the second\nred\n", done("logs price"));
        assertEquals("the first\n", done("logs price --run aaaa"));
        assertEquals("", done("logs stock"));
        assertEquals(ExitCode.USAGE.value(), site.run("logs price --run zzzz").exitCode());
        assertEquals(ExitCode.USAGE.value(), site.run("logs nobody").exitCode());
    }

    @Test
    void failedOptionListsOnlyFailedAndLostRuns() throws Exception {
        Instant now = Instant.now();
        run("aaaa", now.minusSeconds(300), "timed-out", "");
        append("indexer:history", event("lock-won", now.minusSeconds(200)).put("runId", "bbbb"));
        run("cccc", now.minusSeconds(100), "succeeded", "");

        assertThat(done("runs --failed")).contains("aaaa", "bbbb").doesNotContain("cccc");
        assertThat(done("runs stock --failed")).startsWith("No failed runs");
    }

    @Test
    void logsExplainsWhyAnExecRunHasNoOutput() throws Exception {
        append(
                "indexer:history",
                event("lock-won", Instant.now()).put("runId", "aaaa").put("source", "exec"));

        for (String command : List.of("logs price", "logs price --run aaaa", "logs price --full --run aaaa")) {
            CommandResult logs = site.run(command);
            assertThat(logs.exitCode()).isEqualTo(ExitCode.UNAVAILABLE.value());
            assertThat(logs.err()).contains("cron's mail on web1", "--capture").doesNotContain("No run");
        }
    }

    @Test
    void logsOfAnOlderRunNamesTheExecThatFollowedIt() throws Exception {
        output("aaaa", "the first\n");
        run("aaaa", Instant.now().minusSeconds(60), "failed", "");
        assertThat(site.run("logs price").err()).doesNotContain("exec");
        append(
                "indexer:history",
                event("lock-won", Instant.now()).put("runId", "bbbb").put("source", "exec"));

        CommandResult logs = site.run("logs price");

        assertThat(logs.exitCode()).isZero();
        assertThat(logs.out()).isEqualTo("the first\n");
        assertThat(logs.err()).contains("bbbb", "exec", "not captured");
        assertThat(site.run("logs price --run aaaa").err()).doesNotContain("exec");
    }

    @Test
    void anEmptyRunIdIsAUsageError() throws Exception {
        CommandResult logs = site.run("logs price --full --run=");

        assertThat(logs.exitCode()).isEqualTo(ExitCode.USAGE.value());
        assertThat(logs.err()).contains("--run needs a run's id");
    }

    @Test
    void anEmptyOrStoppedFirstRedlockServerHidesNoRun() throws Exception {
        run("aaaa", Instant.now().minusSeconds(60), "succeeded", "");
        try (RedisProcess first = new RedisProcess().start();
                RedisProcess third = new RedisProcess().start();
                OperationsSite redlock = site.redlockBetween(first, third)) {
            assertThat(redlock.run("runs").out()).contains("aaaa");
            first.kill();
            assertThat(redlock.run("runs").out()).contains("aaaa");
        }
    }

    @Test
    void runsAndLogsFailWithoutRedisAndWithoutANode() {
        site.redis.close();
        assertEquals(ExitCode.UNAVAILABLE.value(), site.run("logs price").exitCode());
        CommandResult runs = site.run("runs");
        assertEquals(ExitCode.UNAVAILABLE.value(), runs.exitCode());
        assertTrue(runs.err().contains("no node at http://127.0.0.1:"), runs.err());
    }

    private void run(String id, Instant at, String outcome, String output) throws Exception {
        append("indexer:history", event("lock-won", at).put("runId", id));
        append(
                "indexer:history",
                event("released", at.plusSeconds(30))
                        .put("runId", id)
                        .put("outcome", outcome)
                        .put("durationMs", 30_000)
                        .put("outputTail", output));
    }

    private void output(String id, String text) throws Exception {
        String released = event("released", Instant.now())
                .put("runId", id)
                .put("outcome", "failed")
                .encode();
        site.probe.command("xadd", "indexer:history:outputs:price", "*", "event", released, "output", text);
    }

    private static JsonObject event(String name, Instant at) {
        return new JsonObject()
                .put("event", name)
                .put("indexer", "price")
                .put("node", "web1")
                .put("at", at.toString());
    }

    private void append(String stream, JsonObject event) throws Exception {
        long at = Instant.parse(event.getString("at")).toEpochMilli();
        site.probe.command("xadd", stream, String.valueOf(at), "event", event.encode());
    }

    private String done(String arguments) {
        CommandResult result = site.run(arguments);
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        return result.out().replace("\r", "");
    }

    @Test
    void logsOfARunOnADeadNodeReportsThatTheNodeIsGone() throws Exception {
        append("indexer:history", event("lock-won", Instant.now()).put("runId", "aaaa"));
        site.probe.command("set", site.configuration().lockKey("price"), "web1:7:aaaa", "px", "600000");
        try (CommandLoop loop = new CommandLoop()) {
            Servers servers = Servers.ofCommand(loop.vertx(), site.configuration(), SystemBootClock.ofThisHost());
            var unused = loop.await(() -> servers.stores()
                    .connected()
                    .compose(up -> new MemberRegistry(FleetSources.of(servers.stores())).remove("web1", Instant.now()))
                    .eventually(servers::close));
        }

        for (String command : List.of("logs price", "logs price --full")) {
            CommandResult logs = site.run(command);
            assertThat(logs.exitCode()).isEqualTo(ExitCode.UNAVAILABLE.value());
            assertThat(logs.err()).contains("web1 is gone").doesNotContain("Still running", "earlier release");
        }
    }
}
