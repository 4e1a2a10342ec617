package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the health rules on a node that drains (web1) while a node with a different configuration (web2) is running.
 */
final class DrainingNodeTest {
    private static final String HOURLY = "schedule: '0 * * * *'";

    private final SnapshotBuilder fleet = new SnapshotBuilder(HOURLY);

    DrainingNodeTest() throws Exception {
        JsonObject draining = report("draining", 5);
        fleet.node("web1", Duration.ZERO, fleet.configuration, draining);
        fleet.observer = Optional.of(NodeReport.fromJson(new JsonFields(draining)));
        fleet.ran("web1", "schedule", "succeeded", Duration.ofHours(3));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "other: {}",
                "price: {}",
                "price: { schedule: '0 4 * * *' }",
                "price: { enabled: false, " + HOURLY + " }",
                "price: { expectEvery: 24h, " + HOURLY + " }"
            })
    void jobThatTheSuccessorDoesNotExpectIsNeitherOverdueNorResolved(String jobs) throws Exception {
        otherNode(jobs, report("ready", 1));

        assertThat(fleet.problems()).isEmpty();
        assertThat(fleet.report().isUnknown(new Problem.Key(ProblemKind.OVERDUE, "price")))
                .isTrue();
    }

    @Test
    void jobWithTheSameScheduleIsStillOverdue() throws Exception {
        otherNode("price: { timeout: 1h, " + HOURLY + " }", report("ready", 1));

        assertThat(fleet.problems()).isEqualTo("overdue price");
    }

    @ParameterizedTest
    @CsvSource({"ready, 6", "unready, 1", "draining, 1", "'', 1"})
    void olderOrUnreadyNodeDoesNotCountAsASuccessor(String state, int hoursAgo) throws Exception {
        otherNode("other: {}", report(state, hoursAgo));

        assertThat(fleet.problems()).isEqualTo("overdue price");
    }

    @Test
    void lockSettingMismatchIsReportedForTheDrainingNode() throws Exception {
        otherNode("price: { group: catalog }", report("ready", 1));

        assertThat(fleet.problems()).isEqualTo("config-mismatch web1");
        assertThat(fleet.report().problems().get(0).remedy())
                .contains("is draining")
                .doesNotContain("systemctl");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        price: {}                 | ready    | 1 | true
        price: {}                 | ready    | 6 | false
        price: {}                 | full     | 1 | false
        price: {}                 | draining | 1 | false
        price: { enabled: false } | ready    | 1 | false
        other: {}                 | ready    | 1 | false
        """)
    void runIsLeftOnlyToAYoungerNodeThatCanStartIt(String jobs, String state, int hoursAgo, boolean left)
            throws Exception {
        otherNode(jobs, report(state, hoursAgo));
        FleetSnapshot snapshot = fleet.build();

        assertThat(snapshot.nodes()
                        .orElseThrow()
                        .youngerNodeMayRun("web1", snapshot.jobs().get(0).settings()))
                .isEqualTo(left);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        price: {}, added: {} | ready    | 1 | true
        price: {}, added: {} | ready    | 6 | false
        price: {}, added: {} | draining | 1 | false
        price: {}            | ready    | 1 | false
        other: {}, added: {} | ready    | 1 | false
        """)
    void senderRolePassesBeforeTheDrainOnlyToANewerNodeWithMoreJobs(
            String jobs, String state, int hoursAgo, boolean passed) throws Exception {
        fleet.observer = Optional.of(NodeReport.fromJson(new JsonFields(report("ready", 5))));
        otherNode(jobs, report(state, hoursAgo));

        assertThat(fleet.report().succession().nextSenders().contains("web2")).isEqualTo(passed);
        assertThat(fleet.report().succession().rescheduled()).isEmpty();
    }

    private void otherNode(String jobs, JsonObject report) throws Exception {
        fleet.node("web2", Duration.ZERO, Fleet.configuration("web2", "indexers: { " + jobs + " }"), report);
    }

    private static JsonObject report(String state, int configuredHoursAgo) {
        Instant configuredAt = SnapshotBuilder.NOW.minus(Duration.ofHours(configuredHoursAgo));
        return JsonObject.of(
                "state", state, "configuredAt", configuredAt.toString(), "startedAt", configuredAt.toString());
    }
}
