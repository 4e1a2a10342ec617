package io.github.indexercoordinator.cli;

import static io.github.indexercoordinator.testing.StatusPages.unwrapped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.RedisProcess;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code status} on a real Redis, with state like that which nodes write. */
@Tag("slow")
final class StatusIT extends OneRedis {
    private static final String OWNER = "web2:1:0123456789abcdef";

    private int releases;

    @Test
    void unusedFleetShowsIdleJobsAndNoNodes() throws Exception {
        assertEquals("""
                critical  No node is running, so triggers and schedules start no jobs [no-nodes]
                          -> Start a node (with the plain jar, use run): systemctl start indexer-coordinator

                JOB    STATE  LAST RUN
                price  idle   no run recorded
                stock  idle   no run recorded

                No running node was found. This status was read directly from the lock stores.
                """, site.run("status").out());
    }

    @Test
    void statusShowsTheHolderAndRemainingLeaseOfARun() throws Exception {
        storeStartedRun(Duration.ofSeconds(30));
        lock("price", OWNER);
        JsonObject price = status("price");
        assertEquals("running", price.getString("state"));
        assertEquals("web2", price.getString("holder"));
        assertEquals(42, price.getInteger("fence"));
        assertTrue(price.getInteger("remainingMs") > 50_000, price::encode);
        assertThat(done("status")).contains("running  started on web2 ").doesNotContain("lease");
        assertThat(done("status price")).contains("; lease expires in ");
        assertThat(done("status -v")).contains("; lease expires in ");
    }

    @Test
    void anUnreadableHeartbeatIsShownUntilItsNodeIsForgotten() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        site.probe.command("hset", "indexer:history:records:node", "web9", "garbage");

        assertThat(done("status"))
                .contains("web9 has an unreadable heartbeat", "[unreadable-state]")
                .doesNotContain("Redis is down");
        assertThat(done("forget web9")).contains("Removed web9");
        assertThat(done("status")).doesNotContain("web9");
    }

    @Test
    void externalLockIsShownWithItsEscapedToken() throws Exception {
        lock("price", "shell\u001b[31m:42");
        assertEquals("running", status("price").getString("state"));
        assertTrue(done("status").contains("'shell\\u001b[31m:42'"), done("status"));
    }

    @Test
    void externalLockWithoutExpiryIsReportedWithTheReleaseCommand() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        site.probe.command("set", "indexer_lock:price", "legacy-reindex.sh");
        String text = done("status");
        assertTrue(text.startsWith("""
                        price is blocked by an external lock with no expiry, held by 'legacy-reindex.sh' [blocked]
                          -> If that program has exited: indexer-coordinator release price --force
                        """), text);
        assertEquals(0, site.run("release price --force").exitCode());
        assertTrue(done("status").startsWith("No problems.\n"), done("status"));
    }

    @Test
    void unfinishedRunWithoutALockIsShownAsWaiting() throws Exception {
        storeStartedRun(Duration.ofMinutes(5));
        assertEquals("waiting", status("price").getString("state"));
        assertTrue(done("status").contains("started on web2 5 min"), done("status"));
    }

    @Test
    void statusShowsTheLastRun() throws Exception {
        storeStartedRun(Duration.ofMinutes(5));
        ended("succeeded", Duration.ofMinutes(3));
        assertEquals("idle", status("price").getString("state"));
        assertTrue(done("status").contains("succeeded 3 min"), done("status"));
        assertTrue(done("status").contains(" ago, took 2 min"), done("status"));
    }

    @Test
    void failingJobIsListedFirstWithItsError() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        storeStartedRun(Duration.ofMinutes(5));
        ended("failed", Duration.ofMinutes(3));
        JsonObject last = site.probe.ledger("price").getJsonObject("last");
        writeLedger(0, last.put("failures", 10).put("failingSince", 1).put("error", "SQLSTATE[HY000]"));
        JsonObject failed = JsonObject.of(
                "runId", OwnerToken.runId(site.probe.ledger("price").getString("run")));
        site.probe.command(
                "xadd", "indexer:history:outputs:price", "*", "event", failed.encode(), "output", "one\ntwo\n");

        assertEquals("failing", status("price").getString("state"));
        String text = done("status");
        assertTrue(
                text.matches(
                        "(?s)price failed 10 times in a row, last on web2: SQLSTATE\\[HY000] \\[failing since 1970-.*"),
                text);
        assertTrue(text.contains("price  failing"), text);
        assertTrue(done("status price").contains("\n  one\n  two\n"), done("status price"));
    }

    @Test
    void anEmptyFirstRedlockServerHidesNoOutput() throws Exception {
        writeLedger(1, run(Duration.ofSeconds(5)).put("failures", 1).put("failingRun", "fedcba9876543210"));
        String failed = JsonObject.of("runId", "fedcba9876543210").encode();
        site.probe.command("xadd", "indexer:history:outputs:price", "*", "event", failed, "output", "one\ntwo\n");
        try (RedisProcess first = new RedisProcess().start();
                RedisProcess third = new RedisProcess().start();
                OperationsSite redlock = site.redlockBetween(first, third)) {
            assertThat(redlock.run("status price").out()).contains("price failed", "\n  one\n  two\n");
        }
    }

    @Test
    void failingNodeIsNamedWhileAnotherNodeRunsTheJob() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        JsonObject run = run(Duration.ofSeconds(5)).put("failures", 7).put("failingSince", 1);
        writeLedger(1, run.put("failingNode", "web3").put("failingRun", "fedcba9876543210"));
        lock("price", OWNER);
        String text = done("status");
        assertTrue(
                text.matches("(?s)price failed 7 times in a row, last on web3 \\[failing since .*]\n"
                        + "  -> indexer-coordinator logs price --run=fedcba9876543210\n.*"),
                text);
    }

    @Test
    void nodeOnWhichAJobAlwaysFailsIsNamed() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        released("web3", "failed", "The directory /var/www/html does not exist");
        released("web1", "succeeded", "");
        released("web3", "failed", "The directory /var/www/html does not exist");
        released("web2", "failed", "deadlock");
        released("web1", "succeeded", "");
        String text = done("status");
        assertTrue(
                text.matches("(?s)price fails on web3: The directory /var/www/html does not exist \\[failing.*"), text);
        assertFalse(text.contains("deadlock"), text);
    }

    @Test
    void statusShowsWhetherConsecutiveFailuresWereAllOnOneNode() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        released("web1", "succeeded", "");
        released("web3", "failed", "The directory does not exist");
        released("web3", "failed", "The directory does not exist");
        storeStartedRun(Duration.ofMinutes(5));
        ended("failed", Duration.ofMinutes(3));
        JsonObject last = site.probe.ledger("price").getJsonObject("last");
        writeLedger(0, last.put("node", "web3").put("failures", 2).put("failingSince", 1));
        assertTrue(done("status").matches("(?s)price failed 2 times in a row, all on web3 .*"), done("status"));

        released("web2", "failed", "deadlock");
        writeLedger(0, last.put("node", "web2").put("failures", 3));
        assertTrue(done("status").matches("(?s)price failed 3 times in a row, last on web2 .*"), done("status"));
    }

    @Test
    void hangingRunIsReportedWithTheCancelCommand() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        released("web1", "succeeded", "");
        storeStartedRun(Duration.ofMinutes(30));
        lock("price", OWNER);
        String text = done("status");
        assertTrue(text.startsWith("price has been running on web2 for more than 15 min; it usually takes 50 s"), text);
        assertThat(text).contains("indexer-coordinator cancel price");
    }

    @Test
    void firstRunIsReportedAsLongOnlyAfterHalfItsTimeout() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        storeStartedRun(Duration.ofHours(5));
        lock("price", OWNER);
        assertTrue(done("status").startsWith("No problems.\n"), done("status"));
        storeStartedRun(Duration.ofHours(7));
        String text = done("status");
        assertTrue(text.startsWith("price has been running on web2 for more than 6 h, half of its timeout"), text);
    }

    @Test
    void runMissedDuringAnOutageIsReportedUntilTheJobRuns() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        JsonObject skip = new JsonObject()
                .put("event", "skipped")
                .put("indexer", "price")
                .put("node", "web1")
                .put("at", Instant.now().toString())
                .put("reason", "unavailable");
        site.probe.command("xadd", "indexer:history:skips", "*", "event", skip.encode());
        site.probe.command(
                "xadd",
                "indexer:history:skips",
                "*",
                "event",
                skip.copy().put("indexer", "stock").encode());
        String text = done("status");
        assertThat(text)
                .startsWith("price missed a run")
                .contains(" trigger price\n", "stock missed a run", " trigger stock\n");

        assertEquals(0, site.run("pause price").exitCode());
        assertTrue(done("status").contains(" trigger stock\n"), done("status"));
        lock("stock", "shell:42");
        assertFalse(done("status").contains(" trigger "), done("status"));

        JsonObject run = skip.put("event", "lock-won").put("at", Instant.now().toString());
        site.probe.command("xadd", "indexer:history", "*", "event", run.encode());
        assertTrue(done("status").startsWith("stock missed a run"), done("status"));
    }

    private void released(String node, String outcome, String detail) throws Exception {
        JsonObject event = new JsonObject()
                .put("event", "released")
                .put("indexer", "price")
                .put("node", node)
                .put(
                        "at",
                        Instant.now().minusSeconds(600).plusSeconds(releases++).toString())
                .put("outcome", outcome)
                .put("detail", detail)
                .put("durationMs", 50_000);
        site.probe.command("xadd", "indexer:history", "*", "event", event.encode());
    }

    @Test
    void pauseIsShownWithItsUserAndReason() throws Exception {
        assertEquals(0, site.run("pause price --for 2900m --reason deploy").exitCode());
        JsonObject price = status("price");
        assertEquals("paused", price.getString("state"));
        assertEquals("deploy", price.getJsonObject("paused").getString("reason"));
        assertTrue(done("status price").contains("@web1 for 2 d: deploy"), done("status price"));
    }

    @Test
    void pauseLongerThanADayIsReportedAsAProblem() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        assertEquals(0, site.run("pause price --for 2d --reason import").exitCode());
        assertTrue(done("status").startsWith("No problems.\n"), done("status"));
        site.probe.setLedger("price", site.probe.ledger("price").put("pausedSince", millis(Duration.ofHours(25))));
        String text = done("status");
        assertTrue(
                text.matches(
                        "(?s)price has been paused for more than a day by \\S+@web1 \\(import\\) \\[long-pause .*]\n"
                                + "  -> indexer-coordinator resume price\n.*"),
                text);
    }

    @Test
    void skipsOfTheLast24HoursAreAddedUp() throws Exception {
        Instant now = Instant.now();
        skipped(now, "[\"price\",\"web1\",\"held\",\"web2\"]", 3);
        skipped(now, "others", 7);
        skipped(now.minus(Duration.ofHours(5)), "[\"price\",\"web3\",\"recent\",null]", 4);
        skipped(now.minus(Duration.ofHours(26)), "[\"price\",\"web3\",\"recent\",null]", 100);
        assertEquals(7, status("price").getInteger("skipped24h"));
    }

    @Test
    void nodeWithADifferentConfigurationIsFlagged() throws Exception {
        site.heartbeat("web1", "1.2.0", site.configurationHash(), "", Duration.ZERO);
        site.heartbeat("web2", "1.2.0", "00000000", "", Duration.ZERO);
        String text = done("status");
        assertTrue(text.matches("(?s).*web1  1.2.0    [0-9a-f]{8}\n.*"), text);
        assertTrue(text.contains("web2  1.2.0    00000000, which differs from " + site.configurationHash()), text);
        assertThat(text)
                .startsWith("web2 has a different configuration than web1")
                .contains("on web2: systemctl reload");
    }

    @Test
    void statusReportsARedisThatIsOutOfMemory() throws Exception {
        site.heartbeat("web3", Duration.ZERO);
        site.probe.command("config", "set", "maxmemory", 1);
        try {
            assertTrue(
                    done("status").startsWith("redis is unavailable to this host, which starts no job: OOM "),
                    done("status"));
        } finally {
            site.probe.command("config", "set", "maxmemory", 0);
        }
        assertTrue(done("status").startsWith("No problems.\n"), done("status"));
    }

    @Test
    void statusReportsAMissingNodeFirst() throws Exception {
        site.heartbeat("web1", Duration.ZERO);
        site.heartbeat("web2", Duration.ofSeconds(200));
        site.heartbeat("web3", Duration.ofHours(25));
        String text = done("status");
        assertTrue(text.startsWith("web2 is gone"), text);
        assertFalse(text.contains("web1 is gone") || text.contains("web3"), text);
        assertTrue(site.run("doctor").out().contains("web2 is gone"), text);
    }

    @Test
    void statusJsonShowsTheFencingTokenAndPausePerStore() throws Exception {
        storeStartedRun(Duration.ofSeconds(30));
        assertThat(site.run("pause price --reason deploy").exitCode()).isZero();
        JsonObject redis = status("price").getJsonObject("stores").getJsonObject("redis");
        assertThat(redis.getLong("fence")).isEqualTo(42);
        assertThat(redis.getJsonObject("paused").getString("reason")).isEqualTo("deploy");
    }

    @Test
    void statusCheckUsesNagiosExitCodes() throws Exception {
        assertThat(site.run("status --check").exitCode()).isEqualTo(2);
        site.heartbeat("web1", Duration.ZERO);
        assertThat(done("status --check")).isEqualTo("OK: no problems\n");
        site.probe.command("set", "indexer_lock:price", "script");
        assertThat(site.run("status --check").exitCode()).isEqualTo(1);
        assertThat(site.run("status --check stock").exitCode()).isZero();
        assertThat(site.run("status --check typo").exitCode()).isEqualTo(3);
    }

    @Test
    void followOptionRepeatsTheStatus() throws Exception {
        try (OperationsSite.RunningCommand typing = site.begin("status --follow --json price")) {
            Eventually.eventually("a second look", () -> typing.out().lines().count() > 1);
        }
    }

    @Test
    void statusShowsTheNextSlot() throws Exception {
        site.close();
        site = new OperationsSite(directory, "price: { schedule: \"* * * * *\" }, stock: {}");
        Instant next = Instant.parse(status("price").getString("nextScheduledAt"));
        assertEquals(0, next.getEpochSecond() % 60);
        assertEquals("[\"price\"]", status("price").getJsonArray("reindexes").encode());
        assertNull(status("stock").getValue("nextScheduledAt"));
        String text = done("status");
        assertThat(text)
                .contains("  NEXT (" + ZoneId.systemDefault().getId() + ")  LAST RUN\n")
                .containsPattern(
                        "\nprice +idle +[-\\d ]*\\d\\d:\\d\\d:00 +no run recorded\nstock +idle +- +no run recorded\n")
                .doesNotContain("price:");
    }

    @Test
    void statusShowsAnExpectedRunButNotAsNextScheduledAt() throws Exception {
        site.close();
        site = new OperationsSite(directory, "price: { expectEvery: 1h }, stock: { expectSchedule: '30 3 * * *' }");
        storeStartedRun(Duration.ofMinutes(5));
        ended("succeeded", Duration.ofMinutes(3));
        Instant started = Instant.parse(status("price").getJsonObject("lastRun").getString("startedAt"));

        assertThat(done("status"))
                .containsPattern("\nprice +idle +~[-\\d ]*"
                        + TimeText.clock(started.plusSeconds(3600), started.plusSeconds(3600)))
                .containsPattern("\nstock +idle +~[-\\d ]*\\d\\d:\\d\\d:00 ");
        assertThat(status("stock").getValue("nextScheduledAt")).isNull();
    }

    @Test
    void statusShowsADeploymentOnceAndEachJobWithItsOwnState() throws Exception {
        storeStartedRun(Duration.ofMinutes(5));
        ended("succeeded", Duration.ofMinutes(3));
        assertThat(site.run("pause stock").exitCode()).isZero();
        for (String name : List.of("price", "stock", Deployment.LOCK)) {
            lock(name, "web3:7:fedcba9876543210");
        }

        assertThat(done("status"))
                .containsOnlyOnce("web3")
                .contains("A deployment has been running on web3", "\nprice  idle    succeeded ", "\nstock  paused ");
        assertThat(status("price").getString("state")).isEqualTo("running");
    }

    @Test
    void cancelledRunIsShownAsCancelledNotRevoked() throws Exception {
        storeStartedRun(Duration.ofSeconds(30));
        lock("price", OWNER);
        assertThat(done("cancel price")).contains("stopping the run");

        assertThat(done("status"))
                .containsPattern("\nprice +stopping +cancelled \\(by \\S+@web1\\) on web2 ")
                .doesNotContain("revoked");
    }

    @Test
    void statusOfANamedJobShowsTheOutputOfItsSuccessfulRun() throws Exception {
        storeStartedRun(Duration.ofMinutes(5));
        ended("succeeded", Duration.ofMinutes(3));
        String run = JsonObject.of("runId", OwnerToken.runId(OWNER)).encode();
        site.probe.command("xadd", "indexer:history:outputs:price", "*", "event", run, "output", "42 rows\n");

        assertThat(done("status price")).contains("Output of the last run of price:\n  42 rows\n");
    }

    @Test
    void jobWaitingForItsGroupShowsTheBlockingJob() throws Exception {
        site.close();
        site = new OperationsSite(directory, "price: { group: catalog }, stock: { group: catalog }");
        storeStartedRun(Duration.ofSeconds(30));
        lock("price", OWNER);
        lock("group.catalog", OWNER);
        JsonObject asked =
                new JsonObject().put("trigger", "t-7").put("source", "cli").put("at", System.currentTimeMillis());
        site.probe.setLedger("stock", new JsonObject().put("wanted", 1).put("next", asked));
        String text = done("status");
        assertTrue(
                text.matches(
                        "(?s).*stock +waiting .*; trigger t-7 queued for [0-9]+ s; behind price on web2 \\(group catalog\\)\n.*"),
                text);
        assertThat(done("status stock")).contains("behind price").doesNotContainPattern("price +running");
    }

    @Test
    void statusOfAnUnknownJobIsAUsageError() {
        assertEquals(ExitCode.USAGE.value(), site.run("status nobody").exitCode());
    }

    private void storeStartedRun(Duration ago) throws Exception {
        writeLedger(1, run(ago));
    }

    private void ended(String outcome, Duration ago) throws Exception {
        writeLedger(
                0,
                site.probe
                        .ledger("price")
                        .getJsonObject("last")
                        .put("outcome", outcome)
                        .put("endedAt", millis(ago)));
    }

    private static JsonObject run(Duration ago) {
        return new JsonObject()
                .put("node", "web2")
                .put("source", "cli")
                .put("attempt", 1)
                .put("startedAt", millis(ago));
    }

    private void writeLedger(int tries, JsonObject run) throws Exception {
        site.probe.setLedger(
                "price",
                new JsonObject()
                        .put("fence", 42)
                        .put("run", OWNER)
                        .put("tries", tries)
                        .put("last", run)
                        .put("wanted", 42)
                        .put("settled", tries == 0 ? 42 : 0));
    }

    private void lock(String indexer, String token) throws Exception {
        site.probe.command("set", "indexer_lock:" + indexer, token, "PX", 60_000);
    }

    private void skipped(Instant at, String field, int times) throws Exception {
        String hour = at.toString().substring(0, "2026-11-30T16".length());
        site.probe.command("hset", "indexer:history:skips:" + hour + "Z", field, times);
    }

    private JsonObject status(String indexer) {
        return new JsonObject(done("status --json " + indexer))
                .getJsonArray("indexers")
                .getJsonObject(0);
    }

    /** Runs a command that must succeed, and returns its output without line wrapping and severity labels. */
    private String done(String arguments) {
        CommandResult result = site.run(arguments);
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        return unwrapped(result.out()).replaceAll("(?m)^(critical|warning) +", "");
    }

    private static long millis(Duration ago) {
        return Instant.now().minus(ago).toEpochMilli();
    }
}
