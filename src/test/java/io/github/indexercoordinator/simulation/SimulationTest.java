package io.github.indexercoordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the production lock and job classes through many schedules of simulated faults. {@code scripts/simulate} runs
 * more schedules, and can print the trace of a single one.
 */
@Tag("slow")
final class SimulationTest {
    private static final int FIRST_SCHEDULES = 50;
    private static final int SCHEDULES = 2_000;

    static List<Fleet> fleets() {
        return Fleet.ALL;
    }

    @ParameterizedTest
    @MethodSource("fleets")
    void firstSchedulesHaveNoFault(Fleet fleet) {
        assertThat(Simulate.found(fleet.name(), 1, FIRST_SCHEDULES).faults()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("fleets")
    void randomFaultsBreakNoGuaranteeAndExceptionsStayRare(Fleet fleet) {
        // These fleets take longer to simulate, so they run fewer schedules.
        int schedules = fleet.redlock() || fleet.drains() || fleet.atMostOnce() || fleet.followsUp() || fleet.instant()
                ? SCHEDULES / 4
                : SCHEDULES;
        Findings found = Simulate.found(fleet.name(), FIRST_SCHEDULES + 1, schedules);
        assertEquals(List.of(), found.faults());
        assertEquals(schedules, found.of("schedules"));
        assertThat(found.of("resumed runs") > 0).isEqualTo(fleet.resumes());
        assertThat(found.of("abandoned runs") > 0).isEqualTo(fleet.atMostOnce());
        assertThat(found.of("retries") > 0).isEqualTo(fleet.followsUp());
        assertTrue(found.of("runs") > schedules, () -> "hardly anything was run: " + found.lines());
        if (fleet.instant()) {
            // The clock cannot order these triggers and runs, so each trigger may get its own run.
            assertThat(found.of("runs")).isLessThanOrEqualTo(found.of("triggers"));
            return;
        }
        assertTrue(
                500 * found.of("unneeded run, without a fault") <= found.of("runs"),
                () -> "too much is run twice: " + found.lines());
    }

    static List<Fleet> scriptedFleets() {
        return Fleet.SCRIPTED;
    }

    @ParameterizedTest
    @MethodSource("scriptedFleets")
    void scriptedFaultsHaveThePromisedResult(Fleet fleet) {
        assertThat(Simulate.found(fleet.name(), 1, SCHEDULES / 10).faults()).isEmpty();
    }

    /**
     * Simulates the seeds that follow those of the other tests here and in {@code DueRunsTest}. It is in this class to
     * use the warm JVM.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
        # These fleets' guarantees have no exception.
        mysql              ~ 2051 ~ 20000
        mysql,queue        ~ 2051 ~ 20000
        redis+mysql!       ~ 2051 ~ 20000
        redis+mysql!,queue ~ 2051 ~ 20000
        due                ~ 401  ~ 1500
        due,redis+mysql    ~ 51   ~ 500
        due,redlock        ~ 26   ~ 500
        """)
    void laterSeedsHaveNoFault(String fleet, long first, long last) {
        assertThat(Simulate.found(fleet, first, last - first + 1).faults()).isEmpty();
    }
}
