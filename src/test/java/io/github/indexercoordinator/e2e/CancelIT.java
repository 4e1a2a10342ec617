package io.github.indexercoordinator.e2e;

import static io.github.indexercoordinator.testing.Eventually.pollSlowly;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.e2e.InstalledFleet.Call;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code cancel JOB} against a real node and real processes. */
@Tag("slow")
final class CancelIT extends InstalledFleetSite {
    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MYSQL"})
    void cancelStopsTheRunAndDropsPendingWork(Setup setup) throws Exception {
        // No step waits as long as this TTL, so the lock cannot have become free by expiring.
        fleet.define("import", "ttl: 10m, whenBusy: queue, retries: [1h]");
        fleet.start(setup, 1);

        cancelRunAndQueuedTrigger();
        cancelRetry();

        assertThat(fleet.journal()).containsExactly("import", "import");
    }

    private void cancelRunAndQueuedTrigger() throws Exception {
        Files.createFile(fleet.file("import.hold"));
        Call running = fleet.command("trigger import --id=running --wait=10m");
        fleet.awaitJournal("import");
        Call queued = fleet.command("trigger import --id=queued --wait=10m");
        pollSlowly("the second trigger is queued", () -> fleet.lock("import").getValue("waiting") != null);

        assertThat(fleet.command("cancel import").awaitExit(0))
                .isEqualTo("import: stopping the run on web1, and dropped the pending run\n");

        pollSlowly("the lock is free", () -> !fleet.lock("import").getBoolean("held"));
        // The job's processes hold a shared lock on this file.
        fleet.shell("flock --nonblock shop true").awaitExit(0);
        running.awaitExit(76);
        assertThat(queued.awaitExit(76)).contains("cancelled");
        assertThat(fleet.lock("import").getMap()).containsEntry("waiting", null).containsEntry("retryPending", false);
        assertThat(fleet.journal()).containsExactly("import");
        assertThat(fleet.problems()).isEmpty();
        fleet.finishRun("import");
    }

    private void cancelRetry() throws Exception {
        Files.createFile(fleet.file("import.fail"));
        assertThat(fleet.trigger("import", "later").getMap())
                .containsEntry("event", "lock-won")
                .containsEntry("reason", "trigger");
        pollSlowly("a retry is pending", () -> fleet.lock("import").getBoolean("retryPending"));

        assertThat(fleet.operate("cancel", "import")).isEqualTo("import: dropped the pending retry\n");

        pollSlowly("the retry is dropped", () -> !fleet.lock("import").getBoolean("retryPending"));
        pollSlowly("the failure is final", () -> fleet.problems().contains("failing import"));
    }
}
