package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TooFewNodesRuleTest {
    @ParameterizedTest
    @CsvSource({
        "4, any wording, true",
        "5, any wording, false",
        "0, Only 2 of 4 nodes (minNodes) are running, true",
        "0, Only 2 of 5 nodes (minNodes) are running, false"
    })
    void storedMinimumDecidesUnlessOnlyTheSummaryHasIt(int minNodes, String summary, boolean same) throws Exception {
        Problem found = Problem.critical(ProblemKind.TOO_FEW_NODES, "fleet", summary, "")
                .withMinNodes(minNodes);
        Problem stored = Problem.fromJson(found.toJson()).orElseThrow();

        assertThat(TooFewNodesRule.hasSameMinimum(stored, new SnapshotBuilder("minNodes: 4", "").build()))
                .isEqualTo(same);
    }
}
