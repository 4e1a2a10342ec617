package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.testing.RedisProcess;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pauses, data losses and killed child processes do not lose work silently on a real node. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class LostWorkIT extends InstalledFleetSite {
    @Test
    void resumeNamesTheJobThatLostATrigger() throws Exception {
        fleet.define("backup", "");
        fleet.define("feed", "");
        fleet.start(Setup.REDIS, 1);
        fleet.operate("pause", "--all");
        assertThat(fleet.trigger("backup", "nightly").getString("reason")).isEqualTo("paused");

        assertThat(fleet.operate("resume", "--all")).matches("""
                backup: resumed; it missed a trigger at .*: indexer-coordinator trigger backup
                feed: resumed
                """);

        pollSlowly("the missed run is shown", () -> fleet.problems().equals(List.of("missed-run backup")));
        assertThat(fleet.journal()).isEmpty();
        fleet.run("backup", "by-hand");
        pollSlowly("the run makes up for it", () -> fleet.problems().isEmpty());
        assertThat(fleet.notifications()).isEmpty();
    }

    @Test
    void cancelDismissesARunThatAnOutageDropped() throws Exception {
        fleet.define("backup", "");
        fleet.define("feed", "");
        fleet.start(Setup.REDIS, 1);
        RedisProcess redis = fleet.stores.redisServer();
        redis.kill();
        for (String job : List.of("backup", "feed")) {
            assertThat(fleet.node(1).http("POST", "/api/triggers/" + job).statusCode())
                    .isEqualTo(503);
        }
        assertThat(redis.start().command("PING")).isEqualTo("PONG");
        pollSlowly(
                "the missed runs are shown",
                () -> fleet.problems().equals(List.of("missed-run backup", "missed-run feed")));

        assertThat(fleet.operate("cancel", "backup")).isEqualTo("backup: dismissed the missed run\n");
        assertThat(fleet.node(1)
                        .httpWithToken("POST", "/api/cancellations/feed")
                        .body())
                .contains("feed: dismissed the missed run");

        pollSlowly("both are dismissed", () -> fleet.problems().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "BOTH"})
    void skippedIdNeverGetsTheOutcomeOfTheRunThatCoveredIt(Setup setup) throws Exception {
        fleet.define("backup", "");
        fleet.start(setup, 1);
        fleet.startLongRun("backup", "cause");
        assertThat(fleet.trigger("backup", "late").getString("reason")).isEqualTo("held");
        fleet.finishRun("backup");
        fleet.awaitDone("backup", "cause");

        assertThat(fleet.command("trigger -q --wait --id=cause backup").awaitExit(0))
                .isEmpty();
        assertThat(fleet.command("trigger --wait --id=late backup").awaitExit(75))
                .contains("backup: skipped: another run has covered this trigger")
                .doesNotContain("succeeded");
    }

    @Test
    void theNewestPauseOrResumeWinsAfterRedisHasLostItsData() throws Exception {
        List<String> jobs = List.of("resumed", "paused", "untouched");
        jobs.forEach(job -> fleet.define(job, ""));
        fleet.start(Setup.REDIS, 1);
        // Makes several changes, so that the test would fail if a pause's version were a plain counter, which restarts
        // after a data loss.
        fleet.operate("pause", "--all");
        fleet.operate("resume", "--all");
        fleet.operate("pause", "resumed", "untouched");
        for (String job : jobs) {
            fleet.trigger(job, "before"); // The node now remembers the job's ledger.
        }
        fleet.awaitDone("paused", "before");

        // The node is frozen, so that the commands find an empty Redis.
        fleet.node(1).process().signal("STOP");
        RedisProcess redis = fleet.stores.redisServer();
        redis.kill();
        assertThat(redis.start().command("DBSIZE")).isEqualTo("0");
        fleet.operate("resume", "resumed");
        fleet.operate("pause", "paused");
        fleet.node(1).process().signal("CONT");

        pollSlowly("the node has restored the ledgers", () -> isPausedInRedis("untouched"));
        assertThat(fleet.trigger("untouched", "after").getString("reason")).isEqualTo("paused");
        assertThat(fleet.trigger("paused", "after").getString("reason")).isEqualTo("paused");
        fleet.run("resumed", "after");
        assertThat(fleet.journal()).containsExactly("paused", "resumed");
    }

    @Test
    void nodeReadsAResumeWithoutWaitingForItsNextPoll() throws Exception {
        fleet.define("backup", "ttl: 20m");
        fleet.start(Setup.REDIS, 1);
        InstalledFleet.Call holder =
                fleet.socketCommand("exec backup -- sh -c 'echo held; until test -e go; do sleep 0.1; done'");
        holder.awaitOutput("held");
        assertThat(fleet.trigger("backup", "queued").getString("event")).isEqualTo("queued");
        fleet.operate("pause", "backup");
        Files.createFile(fleet.file("go"));
        assertThat(holder.awaitExit(0)).contains("held");
        assertThat(fleet.trigger("backup", "dropped").getString("reason")).isEqualTo("paused");

        fleet.operate("resume", "backup");

        fleet.awaitDone("backup", "queued");
    }

    private boolean isPausedInRedis(String job) throws Exception {
        return fleet.stores
                .redisServer()
                .command("HGET", "{indexer_lock:" + job + "}:ledger", "ledger")
                .contains("pause");
    }

    @Test
    void aRunWhoseChildrenWereKilledIsReported() throws Exception {
        fleet.define("export", "command: [sh, -c, 'test -e fixed || { sleep 600 & }'], waitForChildren: 2s");
        fleet.start(Setup.REDIS, 1);

        fleet.run("export", "first");

        fleet.awaitNotifications(1, "opened failing export: export failed on web1: killed child processes (sleep)");
        assertThat(fleet.problems()).containsExactly("failing export");
        Files.createFile(fleet.file("fixed"));
        fleet.run("export", "second");
        pollSlowly("a clean run ends the problem", () -> fleet.problems().isEmpty());
    }
}
