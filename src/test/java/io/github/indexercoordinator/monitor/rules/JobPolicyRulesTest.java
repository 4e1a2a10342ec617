package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.AtMostOnce;
import io.github.indexercoordinator.lock.Decision;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LedgerField;
import io.github.indexercoordinator.lock.LockObservation;
import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.members.Membership;
import io.github.indexercoordinator.monitor.fleet.members.NodeReport;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JobPolicyRulesTest {
    @Test
    void abandonedRunIsOneProblem() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("onInterrupt: fail");
        fleet.running(Duration.ofSeconds(5), Duration.ofSeconds(55));
        fleet.ledgerChange =
                ledger -> AtMostOnce.abandon(ledger, ledger.last().ended(RunOutcome.INTERRUPTED, "", 1), 1);

        assertThat(fleet.problems()).isEqualTo("interrupted price");
    }

    @Test
    void resultThatMayBeInAnUnreachableStoreIsReportedAsUnknown() throws Exception {
        LockObservation locks = new LockObservation(
                false,
                false,
                false,
                1_000_000,
                1_000_000,
                0,
                0,
                Duration.ZERO,
                List.of("redis"),
                LockObservation.Doubt.NONE);
        Decision.Terms terms = new Decision.Terms("web1", false, Duration.ZERO, /* atMostOnce= */ true);
        Ledger pending = new Ledger(LastRun.NONE, 1, 0, Ledger.NONE.nextTrigger(), Pause.NONE, Map.of(), Map.of());
        Ledger running =
                Decision.decide(pending, List.of(), locks, terms, "first").ledger();
        SnapshotBuilder fleet = new SnapshotBuilder("onInterrupt: fail");
        fleet.ledgerChange = any ->
                Decision.decide(running, List.of(), locks, terms, "second").ledger();

        assertThat(HealthRules.evaluate(fleet.build()).problems())
                .singleElement()
                .extracting(Problem::summary)
                .asString()
                .startsWith("price has an unknown result on web1");
    }

    @ParameterizedTest
    @CsvSource({"1, ''", "2, ping-failed price", "3, ping-failed price"})
    void pingBecomesAProblemAtItsSecondFailure(int times, String expected) throws Exception {
        LedgerField<JsonObject> stored = new LedgerField<>("ping", json -> json, json -> json);
        SnapshotBuilder fleet = new SnapshotBuilder("ping: 'https://monitor.test/price'");
        fleet.ledgerChange = ledger -> ledger.with(stored, 1, JsonObject.of("times", times, "since", 1));

        assertThat(fleet.problems()).isEqualTo(expected);
    }

    @Test
    void restrictedJobIsReportedIfNoneOfItsNodesIsUp() throws Exception {
        assertThat(new SnapshotBuilder("nodes: [db1]").problems()).isEqualTo("no-nodes price");
        assertThat(new SnapshotBuilder("nodes: [db1, 'web?']").problems()).isEmpty();
    }

    @Test
    void jobWithoutACommandNeedsAHandlerOnlyForAutomaticRuns() throws Exception {
        assertThat(new SnapshotBuilder("command: []").problems()).isEmpty();
        SnapshotBuilder fleet = new SnapshotBuilder("command: [], schedule: '0 3 * * *'");
        assertThat(fleet.problems()).isEqualTo("no-nodes price");

        fleet.node("web2", Duration.ZERO, fleet.configuration, JsonObject.of("handlers", JsonArray.of("price")));
        assertThat(fleet.problems()).isEmpty();
    }

    @Test
    void handlersThatDoNotFitIntoAHeartbeatStillCount() throws Exception {
        JsonArray handlers = new JsonArray(
                        IntStream.range(0, 2_000).mapToObj(i -> "job" + i).toList())
                .copy()
                .add("price");
        JsonObject heartbeat = NodeReport.fromJson(new JsonFields(JsonObject.of("handlers", handlers)))
                .toJson();
        SnapshotBuilder fleet = new SnapshotBuilder("command: [], schedule: '0 3 * * *'");
        fleet.node("web2", Duration.ZERO, fleet.configuration, heartbeat);

        assertThat(heartbeat.toBuffer().length()).isLessThan(Limits.RECORD_BYTES);
        assertThat(fleet.problems()).isEmpty();
    }

    @Test
    void restartOfTheOnlyEligibleNodeSendsNoNotification() throws Exception {
        assertThat(problems("nodes: [db1]", nodes -> nodes)).map(Problem::quiet).containsExactly(false);
        assertThat(problems("nodes: [db1]", nodes -> nodes.withStopped(Map.of("db1", SnapshotBuilder.NOW))))
                .map(Problem::quiet)
                .containsExactly(true);
    }

    @Test
    void startingFleetGivesTheEligibleNodeTimeToJoin() throws Exception {
        SnapshotBuilder fleet = new SnapshotBuilder("nodes: [db1]");
        fleet.node("web1", Duration.ZERO, fleet.configuration, startedSecondsAgo(5));

        fleet.node("web2", Duration.ZERO, fleet.configuration, startedSecondsAgo(34));
        HealthReport starting = HealthRules.evaluate(fleet.build());
        assertThat(starting.problems()).map(Problem::quiet).containsExactly(true);
        assertThat(starting.isResolved(new Problem.Key("no-nodes", "price"))).isFalse();

        fleet.node("web2", Duration.ZERO, fleet.configuration, startedSecondsAgo(35));
        assertThat(HealthRules.evaluate(fleet.build()).problems())
                .map(Problem::quiet)
                .containsExactly(false);
    }

    private static JsonObject startedSecondsAgo(int seconds) {
        return JsonObject.of(
                "startedAt", SnapshotBuilder.NOW.minusSeconds(seconds).toString());
    }

    private static List<Problem> problems(String jobSettings, UnaryOperator<Membership> change) throws Exception {
        FleetSnapshot fleet = new SnapshotBuilder(jobSettings).build();
        return HealthRules.evaluate(new FleetSnapshot(
                        fleet.at(),
                        fleet.configuration(),
                        fleet.database(),
                        fleet.stores(),
                        fleet.jobs(),
                        fleet.sharedLocks(),
                        fleet.nodes().map(change),
                        fleet.observer(),
                        fleet.skipped(),
                        fleet.silences(),
                        List.of()))
                .problems();
    }
}
