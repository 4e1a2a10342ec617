package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the resolution that a problem gets when it ends. A problem is resolved as recovered only if there is evidence
 * of the recovery.
 */
final class ResolutionsTest {
    private final VirtualFleet fleet;

    ResolutionsTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @ParameterizedTest
    @CsvSource({"0, recovered", "1, replaced", "-1, removed"})
    void resolutionOfAHungRunDependsOnHowTheRunEnds(int exitCode, String resolution) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { hungAfter: 1m } }");
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(100);

        if (exitCode < 0) {
            shop.cancel("a");
            fleet.advanceSeconds(15);
        }
        fleet.exit(0, Math.abs(exitCode));
        fleet.advanceSeconds(60);

        assertThat(shop.messages())
                .filteredOn(message -> message.endsWith("hung a"))
                .containsExactly("opened hung a", resolution + " hung a");
    }

    @Test
    @Tag("slow")
    void problemOfAFailedDeploymentExpiresAfterADay() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        shop.exec("--all").exit(1);
        fleet.advanceSeconds(24 * 3600 + 60);

        assertThat(shop.messages())
                .startsWith("opened exec-failed deployment")
                .endsWith("expired exec-failed deployment");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void mailAboutACancelledHungRunNamesTheOperator(int earlierExitCode) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { hungAfter: 1m } }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, earlierExitCode);
        fleet.advanceSeconds(60);
        fleet.trigger("web1", "a", "t2");
        fleet.advanceSeconds(100);
        shop.cancel("a");
        fleet.advanceSeconds(15);
        fleet.exit(1, 143);
        fleet.advanceSeconds(60);

        assertThat(shop.lastMail())
                .contains("resolved: a (hung, cancelled)", "Cancelled by ops. The problem was: a has been running");
    }

    @Test
    void dismissedMissedRunIsReportedAsCancelled() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        shop.pause("a", Duration.ofMinutes(1));
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(20 * 60);
        shop.cancel("a");
        fleet.advanceSeconds(60);

        assertThat(shop.lastMail()).contains("(missed-run, cancelled)", "Cancelled by an operator.");
    }

    @Test
    void overdueJobRecoversWhenItRuns() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { expectEvery: 1m } }");
        fleet.advanceSeconds(180);
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        fleet.advanceSeconds(45);

        assertThat(shop.messages()).containsExactly("opened overdue a", "recovered overdue a");
    }

    @Test
    void problemsOfARemovedJobOrNodeAreResolvedAsRemoved() throws Exception {
        HealthReport report = new SnapshotBuilder("").report();

        assertThat(Stream.of(
                                "failing old_job",
                                "no-nodes old_job",
                                "reload-failed web9",
                                "node-gone web9",
                                "node-gone web2")
                        .map(key -> key.split(" ", 2))
                        .map(key -> report.resolutions().apply(stored(key[0], key[1]))))
                .containsExactly(
                        Resolution.REMOVED,
                        Resolution.REMOVED,
                        Resolution.REMOVED,
                        Resolution.REMOVED,
                        Resolution.RECOVERED);
    }

    @Test
    void failureThatAStoreHasLostIsResolvedAsExpired() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.ran("web1", "cli", "succeeded", Duration.ofHours(1));
        Problem lost = Problem.critical(ProblemKind.FAILING, "price", "price failed", "")
                .withSince(SnapshotBuilder.NOW.minusSeconds(60));

        assertThat(fleet.report().resolutions().apply(lost)).isEqualTo(Resolution.EXPIRED);
    }

    @ParameterizedTest
    @CsvSource({"succeeded, RECOVERED", "revoked, EXPIRED"})
    void startOfTheNextRunDoesNotChangeHowAFailureIsResolved(String outcome, Resolution expected) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.ran("web1", "cli", outcome, Duration.ofSeconds(30));
        fleet.running(Duration.ofSeconds(5), Duration.ofSeconds(55));
        Problem failing = Problem.critical(ProblemKind.FAILING, "price", "price failed", "")
                .withSince(SnapshotBuilder.NOW.minusSeconds(60));

        assertThat(fleet.report().resolutions().apply(failing)).isEqualTo(expected);
    }

    @Test
    void unreadableLedgerRecoversOnlyIfEveryStoresCopyIsReadable() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        Problem unreadable = stored("unreadable-state", "price");

        fleet.unreadStores.put("mysql", "connection refused");
        assertThat(fleet.report().isResolved(unreadable.key())).isFalse();

        fleet.unreadStores.clear();
        assertThat(fleet.report().isResolved(unreadable.key())).isTrue();
        assertThat(fleet.report().resolutions().apply(unreadable)).isEqualTo(Resolution.RECOVERED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failing", "interrupted", "missed-run", "killed-children", "restored-run"})
    void problemStaysOpenWhileAStoreThatMayHoldItsStateIsDown(String kind) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.unreadStores.put("mysql", "connection refused");
        Problem open = stored(kind, "price");
        HealthReport report = fleet.report();

        assertThat(report.isUnknown(open.key()) || report.resolutions().apply(open) == Resolution.UNKNOWN)
                .isTrue();
    }

    @Test
    void missedRunIsNotResolvedWhileARequiredStoreIsDown() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        Problem.Key missed = stored("missed-run", "price").key();
        assertThat(fleet.report().isResolved(missed)).isTrue();

        fleet.otherStores.add(new StoreStatus("mysql", true, Optional.empty(), Optional.of("connection refused")));

        assertThat(fleet.report().isResolved(missed)).isFalse();
    }

    /** The snapshot has one store ({@code redis}), one job ({@code price}), and no record of any run. */
    @ParameterizedTest
    @CsvSource({
        "unreadable-state, old_job, REMOVED",
        "unreadable-state, records:silence, RECOVERED",
        "store-down, mysql, REMOVED",
        "store-down, redis, RECOVERED",
        "no-nodes, fleet, RECOVERED",
        "exec-failed, deployment, EXPIRED",
        "killed-children, price, EXPIRED",
        "kind-of-a-newer-release, price, EXPIRED"
    })
    void absenceOfAProblemAloneDoesNotProveRecovery(String kind, String subject, Resolution expected) throws Exception {
        HealthReport report = new SnapshotBuilder("").report();
        assertThat(report.resolutions().apply(stored(kind, subject))).isEqualTo(expected);
    }

    @Test
    void deliveryFaultIsResolvedAsExpiredIfAllNodesHaveRestarted() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        Problem fault = stored("notify-failed", "web1");
        JsonObject restarted = JsonObject.of("startedAt", SnapshotBuilder.NOW.toString());
        fleet.node("web1", Duration.ZERO, fleet.configuration, restarted);
        assertThat(fleet.report().resolutions().apply(fault)).isEqualTo(Resolution.RECOVERED);

        fleet.node("web2", Duration.ZERO, fleet.configuration, restarted);
        assertThat(fleet.report().resolutions().apply(fault)).isEqualTo(Resolution.EXPIRED);
    }

    /** Returns a problem that started a minute ago, as it would be read from a stored incident. */
    private static Problem stored(String kind, String subject) {
        return Problem.fromJson(JsonObject.of("kind", kind, "subject", subject, "summary", "text"))
                .orElseThrow()
                .withSince(SnapshotBuilder.NOW.minusSeconds(60));
    }
}
