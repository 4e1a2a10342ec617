package io.github.indexercoordinator.simulation.due;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.simulation.Findings;
import io.github.indexercoordinator.simulation.Simulate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates the first seeds of each topology. {@code scripts/simulate due} runs many more, and {@code scripts/simulate
 * --seed=SEED due} prints the trace of a single seed.
 */
@Tag("slow")
final class DueRunsTest {
    private static final int HISTORIES = 100;

    /** A history with a recurring fault is about ten times as long as the others. */
    private static final int LONG_HISTORIES = 13;

    /**
     * The situations that must occur at least once. Otherwise the test would pass on histories in which nothing
     * happens.
     */
    private static final List<String> SITUATIONS = List.of(
            "healthy histories",
            "due: slot",
            "slots with seconds",
            "due: trigger",
            "due: expected run",
            "slot call: GRANTED",
            "slot call: COVERED",
            "slot call: WAITS",
            "slot call: PAUSED",
            "due: failure or retry",
            "due: dependent run",
            "follow-up: retry",
            "reply: queued deployment",
            "reply: queued group",
            "reply: queued max-runs",
            "reply: skipped paused",
            "reply: skipped unavailable",
            "waiting slots",
            "merged slots",
            "runs of slots that had waited",
            "ended: RUN KILLED",
            "ended: EXEC_OF_ONE_JOB SUCCEEDED",
            "ended: EXEC_OF_SEVERAL FAILED",
            "ended: DEPLOYMENT SUCCEEDED",
            "ended: DEPLOYMENT FAILED",
            "ended: DEPLOYMENT KILLED",
            "execs that timed out while waiting",
            "revocations",
            "cancellations",
            "reloads",
            "node stops",
            "node kills",
            "abandoned runs",
            "stores refusing writes",
            "stores emptied",
            "snapshots loaded",
            "lost run requested again by schedule",
            "lost run requested again by catch-up",
            "late slot call: GRANTED",
            "problem: exec-failed",
            "problem: failing",
            "problem: interrupted",
            "problem: missed-run",
            "problem: overdue",
            "messages");

    private static final List<String> WITH_SEVERAL_STORES =
            List.of("links cut", "stores down", "silences", "comparisons of the stores");

    @Test
    void everyDueRunHappensOrIsReported() {
        Findings found = Simulate.found(Topology.ONE_STORE.fleet(), 1, 4 * HISTORIES);

        assertFaultless(found, SITUATIONS);
    }

    @Test
    void redisWithMysqlFallbackKeepsEveryGuarantee() {
        Findings found = Simulate.found(Topology.REDIS_AND_MYSQL.fleet(), 1, HISTORIES / 2);

        assertFaultless(found, WITH_SEVERAL_STORES);
        assertFaultless(found, List.of("backup locks", "reply: queued store"));
    }

    @Test
    void redlockKeepsEveryGuarantee() {
        assertFaultless(Simulate.found(Topology.REDLOCK.fleet(), 1, HISTORIES / 4), WITH_SEVERAL_STORES);
    }

    @ParameterizedTest
    @EnumSource(Topology.class)
    void repeatedShortOutagesHideNoStalledJob(Topology topology) {
        Findings found = Simulate.found(RecurringFault.OUTAGES.fleet(topology), 1, LONG_HISTORIES);

        assertFaultless(found, List.of("stalled jobs notified"));
    }

    @ParameterizedTest
    @EnumSource(Topology.class)
    void crashLoopStaysNotified(Topology topology) {
        Findings found = Simulate.found(RecurringFault.CRASH_LOOP.fleet(topology), 1, LONG_HISTORIES);

        assertFaultless(found, List.of("seconds of notified stoppage"));
    }

    private static void assertFaultless(Findings found, List<String> situations) {
        assertThat(found.faults()).isEmpty();
        assertThat(situations)
                .allSatisfy(situation ->
                        assertThat(found.of(situation)).as(situation).isPositive());
    }
}
