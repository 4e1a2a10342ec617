package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static io.github.indexercoordinator.testing.StatusPages.unwrapped;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.e2e.InstalledFleet.Call;
import io.github.indexercoordinator.testing.MysqlProbe;
import io.github.indexercoordinator.testing.Program;
import java.nio.file.Files;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests that faults of a single server, and mistakes of its operator, are reported. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class ServerFaultsIT extends InstalledFleetSite {
    @Test
    void aServerThatCannotStartAGuardLeavesTheSlotToTheOthers() throws Exception {
        fleet.define("feed", "");
        fleet.start(Setup.REDIS, 1);
        String exec = "indexer-coordinator -c web1.yaml exec -q --slot=1h --called-time=%d feed -- sh job.sh"
                .formatted(Instant.now().getEpochSecond());

        assertThat(fleet.shell("TMPDIR=/proc " + exec).awaitExit(127))
                .contains("cannot write to /proc", "left to the other servers");
        assertThat(fleet.journal()).isEmpty();
        fleet.shell(exec).awaitExit(0);

        assertThat(fleet.journal()).containsExactly("feed");
        assertThat(fleet.problems()).isEmpty();
    }

    @Test
    void runStopsWhenAnExternalClientTakesItsMysqlGetLock() throws Exception {
        fleet.define("feed", "");
        fleet.start(Setup.BOTH, 1);
        fleet.startLongRun("feed", "stopped");
        MysqlProbe program = fleet.stores.mysql();
        String lock = "CONCAT(DATABASE(), '|indexer_lock:feed')";
        String session = program.query("SELECT IS_USED_LOCK(" + lock + ")");

        program.query("KILL " + session + "; DO GET_LOCK(" + lock + ", 10)");

        pollSlowly("the overlap is reported", () -> fleet.problems().contains("overlap feed"));
        assertThat(fleet.node(1).printed()).containsPattern("lock-lost.*taken");
    }

    @Test
    void progressOutputIsShownDuringTheRunAndDoesNotHideTheError() throws Exception {
        Files.writeString(fleet.file("progress.sh"), """
                printf 'Rebuilding with hunter2-'
                until [ -e go ]; do sleep 0.1; done
                printf '\\033[1msecret'
                for i in $(seq 800); do printf '\\r%s of 800 products' "$i"; done
                printf '\\r\\033[KError: the disk is full\\n'
                exit 1
                """);
        fleet.define("prices", "command: [sh, progress.sh], env: { API_KEY: hunter2-secret }");
        fleet.start(Setup.REDIS, 1);
        Call waiting = fleet.command("trigger --wait prices");

        pollSlowly("logs shows the line", () -> fleet.operate("logs", "prices").contains("Rebuilding with"));
        assertThat(fleet.operate("logs", "prices")).doesNotContain("hunter2");
        Files.createFile(fleet.file("go"));

        assertThat(waiting.awaitExit(1)).contains("  Error: the disk is full\n").doesNotContain("\\u000d", "799 of");
        assertThat(unwrapped(fleet.operate("status"))).contains(": Error: the disk is full [failing");
        assertThat(fleet.operate("logs", "prices", "--full"))
                .contains("Rebuilding with ***", "\n1 of 800", "799 of 800");
    }

    @Test
    void aReloadWarnsOfARenamedRunAndKeepsTheJobsOfAMissingDirectory() throws Exception {
        Files.writeString(
                Files.createDirectory(fleet.file("release")).resolve("jobs.yaml"),
                "indexers: { shipped: {command: ['true']} }");
        fleet.configure("include: [current/*.yaml]");
        fleet.define("import", "");
        fleet.start(Setup.REDIS, 1);
        pollSlowly("the directory is listed", () -> fleet.problems().contains("reload-failed web1"));
        assertThat(fleet.get("/api/status")
                        .getJsonArray("problems")
                        .getJsonObject(0)
                        .getBoolean("quiet"))
                .isTrue();
        Files.createSymbolicLink(fleet.file("current"), fleet.file("release"));
        fleet.startLongRun("import", "old-name");

        fleet.remove("import");
        fleet.define("importer", "");
        fleet.reload();
        pollSlowly(
                "the rename is logged",
                () -> fleet.node(1).printed().contains("import was renamed to importer while it is running"));
        fleet.finishRun("import");

        Files.delete(fleet.file("current"));
        fleet.node(1).process().signal("HUP");
        fleet.awaitNotifications(1, "opened reload-failed web1");
        assertThat(fleet.notifications("opened reload-failed"))
                .singleElement()
                .asString()
                .contains("current no longer exists");
        fleet.run("shipped", "kept");
    }

    @Test
    void invalidSlotAmbiguousSubjectAndDeletedDirectoryAreExplained() throws Exception {
        fleet.define("deployment", "");
        fleet.start(Setup.REDIS, 1);
        long now = Instant.now().getEpochSecond();

        try (Program client = new Program(fleet.file("web1.socket"))) {
            assertThat(client.request("slot 60 " + (now + 3600) + " 1 deployment"))
                    .startsWith("error")
                    .contains("future");
            assertThat(client.request("slot 60 " + now + " 1e18 deployment")).startsWith("error UPTIME");
            assertThat(client.request("slot 60 " + now + " 1 deployment cannot-start"))
                    .startsWith("wait ");
        }
        assertThat(fleet.operate("silence", "deployment", "--for=1m"))
                .contains("both the job deployment and deployments");
        String inDeletedDirectory = "mkdir gone && cd gone && rmdir ../gone && indexer-coordinator ";
        fleet.shell(inDeletedDirectory + "trigger --wait deployment").awaitExit(0);
        assertThat(fleet.shell(inDeletedDirectory + "exec --all -- true").awaitExit(78))
                .contains("has been deleted");
    }
}
