package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What {@code runs} and {@code /api/runs} can tell about the past, with real nodes. */
@Tag("gate")
final class RunListIT extends InstalledFleetSite {
    @Test
    void recordSaysWhoTriggeredCancelledAndPaused() throws Exception {
        fleet.define("backup", "ttl: 1m, whenBusy: queue");
        fleet.define("dump", "command: []");
        fleet.start(Setup.REDIS, 1);
        fleet.startLongRun("backup", "first");
        assertThat(fleet.node(1)
                        .http("POST", "/api/triggers/backup?id=queued&by=alice")
                        .statusCode())
                .isEqualTo(202);
        fleet.operate("pause", "backup");
        fleet.trigger("backup", "queued"); // This repeats a queued trigger, so the pause drops nothing.
        fleet.operate("resume", "backup");
        fleet.finishRun("backup");
        fleet.awaitDone("backup", "queued");
        Files.createFile(fleet.file("backup.hold"));
        fleet.socketCommand("trigger -q backup").awaitExit(0);
        pollSlowly("the third run has started", () -> fleet.journal().size() == 3);
        fleet.operate("cancel", "backup");
        pollSlowly("the run has ended", () -> runs("backup").get(0).containsKey("endedAt"));
        fleet.socketCommand("exec --slot=1s dump -- true").awaitExit(0);
        fleet.operate("pause", "backup", "dump", "--reason", "storage migration");
        fleet.trigger("backup", "dropped");
        fleet.socketCommand("exec -q --slot=1h dump -- true").awaitExit(0);
        pollSlowly(
                "both drops are stored",
                () -> dropped("backup").size() + dropped("dump").size() == 2);
        fleet.operate("resume", "backup", "dump");
        pollSlowly(
                "the missed run names its pause",
                () -> fleet.get("/api/status").getJsonArray("problems").encode().contains("@web1: storage migration)"));

        fleet.stores.redis().command("del", "indexer:history", "indexer:history:skips");
        fleet.node(1).process().close();
        String table = fleet.operate("runs", "backup", "dump");

        assertThat(table.lines().filter(line -> line.contains(" backup ")))
                .satisfiesExactly(
                        line -> assertThat(line).containsPattern("dropped: paused by .+@web1: storage migration$"),
                        line -> assertThat(line).containsPattern("cancelled by .+@web1 \\(triggered by .+@web1\\)$"),
                        line -> assertThat(line).endsWith("succeeded (triggered by alice)"),
                        line -> assertThat(line).endsWith("succeeded"));
        assertThat(table.lines().filter(line -> line.contains(" dump ")))
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("storage migration"),
                        line -> assertThat(line).endsWith("exec succeeded"));
        assertThat(new JsonObject(fleet.operate("runs", "dump", "--json")
                                .lines()
                                .findFirst()
                                .orElseThrow())
                        .getMap())
                .containsEntry("source", "exec")
                .containsEntry("exitCode", 0)
                .hasEntrySatisfying("slot", slot -> assertThat(slot).isNotNull());
    }

    @Test
    @Tag("slow")
    void execsOfARedisOutageAreAddedAndAKilledRunIsLost() throws Exception {
        fleet.define("dump", "command: []");
        fleet.define("backup", "");
        fleet.start(Setup.BOTH, 1);
        fleet.stores.redisServer().saveAndStop();
        pollSlowly("the node reports the outage", () -> fleet.problems().contains("store-down redis"));
        fleet.socketCommand("exec dump -- true").awaitExit(0);
        fleet.socketCommand("exec dump -- false").awaitExit(1);

        fleet.stores.redisServer().start();

        pollSlowly(
                "both results are in the record",
                () -> runs("dump").stream()
                        .map(run -> String.valueOf(run.getValue("exitCode")))
                        .toList()
                        .equals(List.of("1", "0")));

        fleet.startLongRun("backup", "killed");
        fleet.node(1).process().signal("KILL");
        fleet.node(1).process().close();
        fleet.restart(1);
        pollSlowly("the run is abandoned", () -> fleet.problems().contains("interrupted backup"));

        assertThat(runs("backup").get(0).getMap())
                .containsEntry("state", "lost")
                .doesNotContainKey("durationMs");
    }

    @Test
    @Tag("slow")
    void execThatEndsEarlyInALongRedisOutageKeepsItsResult() throws Exception {
        fleet.define("dump", "command: [], ttl: 10s, heartbeat: 1s, killGrace: 1s");
        fleet.start(Setup.BOTH, 1);
        var first = fleet.socketCommand("exec dump -- sh -c 'until test -e finish; do sleep 0.1; done; exit 3'");
        pollSlowly("Redis has the start", () -> runs("dump").size() == 1);
        fleet.stores.redisServer().saveAndStop();
        pollSlowly("the node reports the outage", () -> fleet.problems().contains("store-down redis"));
        Files.createFile(fleet.file("finish"));
        first.awaitExit(3);
        // The node stops repeating the first run's release after two TTLs.
        fleet.socketCommand("exec dump -- sleep 22").awaitExit(0);

        fleet.stores.redisServer().start();

        pollSlowly(
                "both results are in the record",
                () -> runs("dump").stream()
                        .map(run -> String.valueOf(run.getValue("exitCode")))
                        .toList()
                        .equals(List.of("0", "3")));
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "MYSQL"})
    void usedIdSaysWhenItRan(Setup setup) throws Exception {
        fleet.define("report", "schedule: '15 2 1 1 *'");
        fleet.start(setup, 1);
        String url = "--node=http://127.0.0.1:" + fleet.node(1).port();

        assertThat(fleet.operate("trigger", "report", "--id=tuesday", "--wait", url))
                .doesNotContain("already");
        assertThat(fleet.operate("trigger", "report", "--id=tuesday", "--wait", url))
                .containsPattern("report: this id already ran at \\d{4}-.*; nothing was started");
        assertThat(fleet.journal()).containsExactly("report");
        assertThat(fleet.operate("runs", "report", url)).containsPattern("succeeded \\(triggered by .+@web1\\)");
        assertThat(fleet.operate("status", "report", url)).contains("report: runs at \"15 2 1 1 *\"");
        if (setup == Setup.MYSQL) {
            assertThat(fleet.get("/api/runs?indexer=report").getString("partial"))
                    .containsPattern("Runs before \\d{4}-.* may be missing");
        }
    }

    @Test
    @Tag("slow")
    void newServerListsAllResultsBehindManyOtherEvents() throws Exception {
        fleet.define("nightly", "");
        fleet.define("prefixed", "command: []");
        fleet.configure("history: { maxLength: 100000 }");
        fleet.start(Setup.REDIS, 2);
        InstalledFleet.Call lines = fleet.shell(
                "for i in $(seq 405); do JAVA_HOME=/none indexer-coordinator exec prefixed -- true || exit; done");
        for (int night = 1; night <= 405; night++) {
            fleet.operate("trigger", "nightly", "--wait", "-q");
        }
        lines.process().waitFor();
        lines.awaitExit(0);
        String other = fleet.get("/api/history?limit=1")
                .getJsonArray("events")
                .getJsonObject(0)
                .put("indexer", "other")
                .encode();
        String fill = "for i = 1, 100500 do redis.call('XADD', KEYS[1], 'MAXLEN', 100000, '*', 'event', ARGV[1]) end";
        fleet.stores.redis().command("eval", fill, 1, "indexer:history", other);

        RealNode third = fleet.addNode();

        for (String job : List.of("nightly", "prefixed")) {
            JsonObject listed =
                    new JsonObject(third.http("GET", "/api/runs?indexer=" + job).body());
            assertThat(listed.getJsonArray("runs")).hasSize(400);
            assertThat(listed.getJsonArray("runs").stream().map(run -> ((JsonObject) run).getString("runId")))
                    .containsExactlyElementsOf(runs(job).stream()
                            .map(run -> run.getString("runId"))
                            .toList());
        }
    }

    private List<JsonObject> runs(String job) throws Exception {
        return objects(job, "runs");
    }

    private List<JsonObject> dropped(String job) throws Exception {
        return objects(job, "dropped");
    }

    private List<JsonObject> objects(String job, String field) throws Exception {
        return fleet.get("/api/runs?indexer=" + job).getJsonArray(field).stream()
                .map(JsonObject.class::cast)
                .toList();
    }
}
