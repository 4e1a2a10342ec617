package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code contention} on a real Redis, with history entries like those that nodes write. */
@Tag("gate")
final class ContentionIT extends OneRedis {
    @Test
    void contentionReportsAnEmptyHistoryAsQuietButIncomplete() {
        assertEquals("""
                JOB    TRIES  WON  WAITED  SKIPPED  MID-RUN SKIPS  TYPICAL RUN  LONGEST  VERDICT
                price  0      0    0       0        -              -            -        quiet
                stock  0      0    0       0        -              -            -        quiet

                The data is incomplete: events before TIME may be missing.
                """, done("contention").replaceFirst("before \\S+Z", "before TIME"));
    }

    @Test
    void contentionShowsWhichNodeWasSkippedAndWhichHeldTheLock() throws Exception {
        appendRunAndSkip(Duration.ofHours(1));

        String text = done("contention price");
        assertTrue(text.startsWith("price: attempts: 2, won immediately: 1, skipped: 1 (50 %)\n"), text);
        assertTrue(text.contains("Runs: 1 ended (1 succeeded); median duration 90 s, longest 90 s"), text);
        assertTrue(text.contains("web2 1 × held by web1"), text);
        assertTrue(text.contains(" web2: held by web1, 59 s of its lease left, 40 ms into its run"), text);
        assertEquals(1, json("contention --json").getInteger("skipped"));
        assertEquals(0, json("contention --json --since 30m").getInteger("tries"));
    }

    @Test
    void atOptionShowsOnlyTheEventsAroundThatTime() throws Exception {
        appendRunAndSkip(Duration.ofHours(1));
        String at = Instant.now().minus(Duration.ofHours(1)).toString();
        assertTrue(done("contention price --at " + at).contains(" web2: price skipped, held by web1, 59 s"), at);
        assertTrue(done("contention price --at 2026-01-01T00:00:00Z").startsWith("No events"));
    }

    @Test
    void skipCountersIncludeSkipsThatTheHistoryNoLongerHas() throws Exception {
        String hour = Instant.now().toString().substring(0, "2026-11-30T16".length());
        site.probe.command("hset", "indexer:history:skips:" + hour + "Z", "[\"price\",\"web2\",\"held\",\"web1\"]", 12);

        assertEquals(12, json("contention --json price").getInteger("skipped"));
        assertTrue(
                done("contention").contains("of 12 skips, the history has details for only the newest 0"),
                done("contention"));
    }

    @Test
    void contentionFailsIfTheSkipCountersAreUnreadable() throws Exception {
        String hour = Instant.now().toString().substring(0, "2026-11-30T16".length());
        site.probe.command("set", "indexer:history:skips:" + hour + "Z", "not a hash");

        CommandResult result = site.run("contention");

        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode(), result.err());
        assertTrue(result.err().contains("cannot read the skip counters"), result.err());
    }

    @Test
    void contentionFailsWithoutRedisAndWithoutANode() {
        site.redis.close();
        CommandResult result = site.run("contention");
        assertEquals(ExitCode.UNAVAILABLE.value(), result.exitCode(), result.err());
        assertTrue(result.err().contains("Redis is unavailable"), result.err());
        assertTrue(result.err().contains("no node at http://127.0.0.1:"), result.err());
    }

    @Test
    void unknownJobOrTooLongAPeriodIsAUsageError() {
        assertEquals(ExitCode.USAGE.value(), site.run("contention nobody").exitCode());
        assertEquals(ExitCode.USAGE.value(), site.run("contention --since 32d").exitCode());
    }

    private void appendRunAndSkip(Duration ago) throws Exception {
        Instant at = Instant.now().minus(ago);
        append("indexer:history", event("lock-won", at).put("reason", "trigger").put("runId", "0123456789abcdef"));
        append(
                "indexer:history:skips",
                event("skipped", at.plusMillis(40))
                        .put("node", "web2")
                        .put("reason", "held")
                        .put("holder", "web1")
                        .put("holderOwner", "web1:1:0123456789abcdef")
                        .put("remainingMs", 58_900)
                        .put("intoRunMs", 40));
        append(
                "indexer:history",
                event("released", at.plusSeconds(90))
                        .put("runId", "0123456789abcdef")
                        .put("outcome", "succeeded")
                        .put("durationMs", 90_000));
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

    private JsonObject json(String arguments) {
        return new JsonObject(done(arguments)).getJsonArray("indexers").getJsonObject(0);
    }

    private String done(String arguments) {
        CommandResult result = site.run(arguments);
        assertEquals(ExitCode.DONE.value(), result.exitCode(), result.err());
        return result.out().replace("\r", "");
    }
}
