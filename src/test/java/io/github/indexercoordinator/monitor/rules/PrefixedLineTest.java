package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Retry;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the problems of jobs that cron starts through {@code exec --slot}. */
final class PrefixedLineTest {
    private final VirtualFleet fleet;

    PrefixedLineTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void retriesOfAPrefixedLineNeedNoNodeAndHideNoFailure() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "jobs: { a: { command: [], retries: [30s] } }");
        assertThat(shop.problems()).isEmpty();

        shop.attempt("a", shop.slotCall()).exit(1);
        fleet.advanceSeconds(60);
        assertThat(shop.problems()).containsExactly("failing a");
        assertThat(shop.remedies().get(0)).contains("cron's mail", "container's log", "--capture");
    }

    @Test
    void inheritedRetriesDoNotHideAnOverduePrefixedLine() throws Exception {
        SnapshotBuilder snapshot = new SnapshotBuilder("defaults: { retries: [30s] }", "command: [], expectEvery: 1m");
        snapshot.ran("web1", "exec", "succeeded", Duration.ofHours(1));
        assertThat(snapshot.problems()).isEqualTo("overdue price");
        assertThat(snapshot.report().problems().get(0).remedy())
                .contains("run its crontab line")
                .doesNotContain("handler");
    }

    @Test
    void scheduledJobWithoutACommandNeedsANodeUnlessDisabled() throws Exception {
        String job = "command: [], schedule: '0 3 * * *'";
        assertThat(new SnapshotBuilder(job).problems()).isEqualTo("no-nodes price");
        assertThat(new SnapshotBuilder(job + ", enabled: false").problems()).isEmpty();
    }

    @Test
    void waitingRetryNeedsANodeUnlessTheJobIsDisabled() throws Exception {
        for (boolean enabled : List.of(true, false)) {
            SnapshotBuilder snapshot = new SnapshotBuilder("command: [], retries: [30s], enabled: " + enabled);
            snapshot.ran("web1", "cli", "failed", Duration.ofHours(1));
            snapshot.ledgerChange = ledger -> Retry.plan(ledger, ledger.last(), List.of(Duration.ofSeconds(30)), 0)
                    .orElseThrow()
                    .storeIn(ledger);
            assertThat(snapshot.problems()).isEqualTo(enabled ? "no-nodes price" : "");
        }
    }

    @Test
    void disabledJobHasNoMissedRunProblem() throws Exception {
        SnapshotBuilder snapshot = new SnapshotBuilder("enabled: false");
        snapshot.node(
                "web1",
                Duration.ZERO,
                snapshot.configuration,
                JsonObject.of(
                        "missed", JsonArray.of(JsonObject.of("job", "price", "at", SnapshotBuilder.NOW.toString()))));
        assertThat(snapshot.problems()).isEmpty();
    }

    @Test
    void expectedSlotDuringAnOutageIsAMissedRun() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, """
                jobs:
                  a: { command: [], expectSchedule: ["0 3 1 6 *", "* * * * *"] }
                  later: { command: [], expectSchedule: "0 3 1 6 *" }
                """);
        fleet.advanceSeconds(60 - fleet.wallClock().instant().getEpochSecond() % 60);
        shop.attempt("a", shop.slotCall()).exit(0);
        fleet.advanceSeconds(40);
        fleet.store().unreachable = true;
        fleet.advanceSeconds(30);
        fleet.store().unreachable = false;
        fleet.advanceSeconds(8);
        assertThat(shop.problems()).containsExactly("missed-run a");

        shop.attempt("a", shop.slotCall()).exit(0);
        fleet.advanceSeconds(30);
        assertThat(shop.problems()).isEmpty();
    }
}
