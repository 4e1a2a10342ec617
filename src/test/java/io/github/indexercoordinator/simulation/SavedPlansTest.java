package io.github.indexercoordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the saved plans. A line such as {@code # expect exempt: lock lost with data} names a finding that at least
 * one timing must produce.
 */
@Tag("gate")
final class SavedPlansTest {
    private static final String EXPECT = "# expect ";
    private static final int TIMINGS = 8;

    static List<String> names() throws IOException {
        return SavedPlans.names();
    }

    @ParameterizedTest
    @MethodSource("names")
    void savedPlanViolatesNoGuarantee(String name) {
        List<String> lines = SavedPlans.lines(name);

        Findings found = SavedPlans.run(name, Plan.parse(lines).timing(), TIMINGS);

        assertThat(found.firstSeedsOfFaults()).isEmpty();
        assertThat(lines)
                .filteredOn(line -> line.startsWith(EXPECT))
                .allSatisfy(line -> assertThat(found.of(line.substring(EXPECT.length())))
                        .as("%s in %s", line, found.lines())
                        .isPositive());
    }
}
