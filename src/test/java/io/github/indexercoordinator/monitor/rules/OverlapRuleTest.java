package io.github.indexercoordinator.monitor.rules;

import static io.github.indexercoordinator.monitor.rules.SnapshotBuilder.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerField;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.snapshot.SharedLocks;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class OverlapRuleTest {
    private static final LedgerField<JsonObject> STORED = new LedgerField<>("overlap", json -> json, json -> json);

    @Test
    void overlapIsCriticalAndNamesBothRuns() throws Exception {
        Instant at = NOW.minus(Duration.ofMinutes(59));

        assertThat(fleetWithOverlap(at, "web2").report().problems())
                .singleElement()
                .returns(new Problem.Key("overlap", "price"), Problem::key)
                .returns(Problem.Severity.CRITICAL, Problem::severity)
                .returns("price ran on web1 while a run on web2 held the same lock", Problem::summary)
                .returns(
                        Optional.of(NOW.plusSeconds(60)),
                        problem -> problem.notes().expiresAt())
                .satisfies(problem -> assertThat(problem.remedy()).contains("runs first and second"));
        assertThat(fleetWithOverlap(at, "").report().problems().get(0).summary())
                .contains("an external program");
    }

    @Test
    void overlapExpiresAfterAnHourAndIsNotResolvedAsRecovered() throws Exception {
        Problem open = fleetWithOverlap(NOW, "web2").report().problems().get(0);
        HealthReport later =
                fleetWithOverlap(NOW.minus(Duration.ofHours(1)), "web2").report();

        assertThat(later.isResolved(open.key())).isTrue();
        assertThat(later.resolutions().apply(open.withExpiry(NOW))).isEqualTo(Resolution.EXPIRED);
        assertThat(later.resolutions().apply(open)).isEqualTo(Resolution.REMOVED);
    }

    @Test
    void overlapsOfGroupsAndDeploymentsAreReported() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("group: catalog");
        assertThat(fleet.report().isUnknown(new Problem.Key("overlap", "deployment")))
                .isTrue();

        fleet.sharedLocks = new SharedLocks(
                Map.of(Deployment.LOCK, overlapped(Deployment.LOCK), "group.catalog", overlapped("group.catalog")));

        assertThat(fleet.problems()).isEqualTo("overlap deployment, overlap group.catalog");
    }

    private static LockStatus overlapped(String name) {
        Ledger ledger = withOverlap(Ledger.NONE, NOW, "web2");
        return new LockStatus(
                name, ledger, NOW.toEpochMilli() * 1000, Map.of("redis", Optional.empty()), Map.of(), Map.of());
    }

    private static SnapshotBuilder fleetWithOverlap(Instant at, String otherNode) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.ledgerChange = ledger -> withOverlap(ledger, at, otherNode);
        return fleet;
    }

    private static Ledger withOverlap(Ledger ledger, Instant at, String otherNode) {
        JsonObject stored = JsonObject.of(
                "at", at.toEpochMilli(), "node", "web1", "run", "first", "otherNode", otherNode, "otherRun", "second");
        return ledger.withNewest(STORED, at.toEpochMilli() * 1000, stored);
    }
}
