package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.Silence;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the settings and silences that adapt the health rules to a fleet. The time is Tuesday, 12:00 UTC. */
final class ExpectationRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        expectSchedule: "0 13-17 * * 1-5"                           | PT19H | ''
        expectSchedule: "0 13-17 * * 1-5", expectEvery: 1h          | PT19H | ''
        expectSchedule: "0 13-17 * * 1-5"                           | PT20H | overdue price
        expectSchedule: "0 13-17 * * 1-5", command: []              | PT20H | overdue price
        expectSchedule: "0 13-17 * * 1-5", scheduleZone: Asia/Tokyo | PT19H | overdue price
        """)
    void officeHoursJobIsOverdueOnlyAfterAMissedSlot(String settings, Duration lastStart, String problems)
            throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder(settings);
        fleet.ran("web1", "cli", "succeeded", lastStart);

        assertThat(fleet.problems()).isEqualTo(problems);
    }

    @ParameterizedTest
    @CsvSource({"0, 600, node-gone web3", "2, 600, ''", "3, 100, ''", "3, 130, too-few-nodes fleet"})
    void minNodesReplacesNodeGoneWithTooFewNodes(int minNodes, long seconds, String problems) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("minNodes: " + minNodes, "");
        fleet.node("web3", Duration.ofSeconds(seconds), fleet.configuration, new JsonObject());

        assertThat(fleet.problems()).isEqualTo(problems);
    }

    @Test
    void longStoppedNodeCausesTooFewNodesWhileAnotherNodeRestarts() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("minNodes: 4", "");
        fleet.stopped.put("web3", SnapshotBuilder.NOW.minusSeconds(5));
        fleet.stopped.put("web4", SnapshotBuilder.NOW.minusSeconds(60));
        assertThat(fleet.problems()).isEmpty();
        assertThat(fleet.report().isResolved(new Problem.Key("too-few-nodes", "fleet")))
                .isFalse();

        fleet.stopped.put("web4", SnapshotBuilder.NOW.minusSeconds(130));
        assertThat(fleet.report().problems())
                .singleElement()
                .extracting(Problem::summary)
                .isEqualTo("Only 2 of 4 nodes (minNodes) are running; last to leave: web3, web4");
    }

    @Test
    void scheduleMismatchWarnsThatTheJobCanRunTwice() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("schedule: '0 3 * * *'");
        Configuration stale = Fleet.configuration("web3", "indexers: { price: { schedule: '0 4 * * *' } }");
        fleet.node("web3", Duration.ZERO, stale, new JsonObject());

        assertThat(fleet.report().problems())
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .contains("can run twice");
    }

    @ParameterizedTest
    @CsvSource({"60, true", "-1, false"})
    void silencedProblemStaysListed(long secondsLeft, boolean silenced) throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("");
        fleet.ran("web1", "cli", "failed", Duration.ofMinutes(1));
        fleet.silences.put("price", new Silence(SnapshotBuilder.NOW.plusSeconds(secondsLeft), "ops@web1", "known"));

        Problem problem = fleet.report().problems().get(0);
        assertThat(problem.isSilenced()).isEqualTo(silenced);
        assertThat(Problem.fromJson(problem.toJson())).contains(problem);
    }

    @Test
    void jobRenamedOnOneNodeCausesAWarningThatItCanRunTwice() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("command: [bin/prices]");
        Configuration renamed = Fleet.configuration("web3", "indexers: { prices: { command: [bin/prices] } }");
        fleet.node("web3", Duration.ZERO, renamed, new JsonObject());

        assertThat(fleet.report().problems().get(0).summary()).contains("can run twice, once under each name");
    }
}
