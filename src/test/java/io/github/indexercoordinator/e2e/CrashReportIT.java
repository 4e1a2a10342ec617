package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A restarted node reports only the crashes and interrupted jobs for which it has evidence. The tests restore old
 * copies of its state files to simulate a disk that was read-only.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class CrashReportIT extends InstalledFleetSite {
    private static final String CRASH = "opened node-crashed web1: web1 has restarted after a crash";

    /** A crash marker (the file that a node deletes when it stops cleanly) as version 0.4.0 wrote it. */
    private static final String OLD_MARKER = """
            {"pid":4194303,"started":"2025-01-05T10:00:00.120Z","jobs":["feed"]}""";

    @BeforeEach
    void defineJobs() {
        fleet.define("import", "onInterrupt: repeat");
        fleet.define("feed", "");
    }

    @Test
    void staleCrashMarkerAfterACleanStopIsIgnoredButALaterKillIsReported() throws Exception {
        fleet.start(Setup.REDIS, 1);
        fleet.run("feed", "finished");
        Path marker = marker();
        String stale = Files.readString(marker);
        fleet.node(1).process().signal("TERM");
        assertThat(fleet.node(1).process().exitCode()).isZero();
        assertThat(marker).doesNotExist();
        Files.writeString(marker, stale);

        fleet.restart(1);
        pollSlowly("the marker is judged", () -> fleet.node(1).printed().matches("(?s).*(stopped cleanly|a crash).*"));
        assertThat(fleet.node(1).printed()).doesNotContain("a crash");
        assertThat(fleet.problems()).isEmpty();

        killDuringImport();
        assertReportAfterRestart(CRASH + ", which interrupted import");
    }

    @Test
    void crashReportTakesItsJobsFromTheStoreDespiteStaleLocalFiles() throws Exception {
        fleet.start(Setup.MYSQL, 1);
        fleet.startLongRun("feed", "finished");
        Path runs = marker().resolve("../../runs").normalize();
        fleet.shell("until cp -aT '%s' stale; do :; done".formatted(runs)).awaitExit(0);
        fleet.finishRun("feed");
        fleet.awaitDone("feed", "finished");
        killDuringImport();
        fleet.shell("rm -r '%1$s' && mv stale '%1$s'".formatted(runs)).awaitExit(0);
        Files.writeString(marker(), OLD_MARKER);

        assertReportAfterRestart(CRASH + ", which interrupted import");
    }

    @Test
    void crashReportNamesTheJobEvenAfterItsTakeoverAndALaterRun() throws Exception {
        fleet.start(Setup.REDIS, 2);
        killDuringImport();
        pollSlowly("web2 has taken over", () -> fleet.node(2).printed().contains("succeeded"));
        fleet.operate("trigger", "--wait", "import");

        assertReportAfterRestart(CRASH + ", which interrupted import");
    }

    @Test
    void crashReportIsMarkedUnconfirmedWithoutASharedStore() throws Exception {
        fleet.start(Setup.MEMORY, 1);
        fleet.run("feed", "finished");
        killDuringImport();

        assertReportAfterRestart(
                CRASH + ", which interrupted import (unconfirmed: an unwritable state directory can also cause this)");
    }

    private void killDuringImport() throws Exception {
        fleet.startLongRun("import", "interrupted");
        fleet.node(1).process().close();
        fleet.finishRun("import");
    }

    private void assertReportAfterRestart(String expected) throws Exception {
        fleet.restart(1);
        fleet.awaitNotifications(1, CRASH);
        assertThat(fleet.notifications(CRASH)).containsExactly(expected);
    }

    private Path marker() throws Exception {
        return fleet.file(fleet.shell("find . -ignore_readdir_race -path '*/running/web1-*' -print -quit")
                .awaitExit(0)
                .strip());
    }
}
