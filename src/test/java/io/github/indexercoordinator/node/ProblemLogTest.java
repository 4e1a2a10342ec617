package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.fleet.members.Succession;
import io.github.indexercoordinator.monitor.rules.HealthReport;
import io.github.indexercoordinator.testing.LogCapture;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ProblemLogTest {
    @AutoClose
    private final LogCapture log = new LogCapture(ProblemLog.class);

    private final ProblemLog problems = new ProblemLog();

    @Test
    void problemIsLoggedAgainOnlyAfterItWasResolved() {
        Problem problem = Problem.warning(ProblemKind.CONFIG_MISMATCH, "app", "first", "Fix it");

        report(Set.of(), problem.withQuiet(true));
        report(Set.of(problem.key()));
        report(Set.of(), problem.withSummary("reworded"));
        report(Set.of());
        report(Set.of(), problem.withSummary("second"));

        assertThat(log.messages(Level.WARN))
                .containsExactly("problem config-mismatch: first. Fix it", "problem config-mismatch: second. Fix it");
    }

    private void report(Set<Problem.Key> unknown, Problem... open) {
        problems.accept(new HealthReport(
                Instant.EPOCH,
                List.of(open),
                Set.of(),
                unknown,
                false,
                false,
                List.of(),
                problem -> {
                    throw new AssertionError("no resolution is needed");
                },
                problem -> Optional.empty(),
                Succession.NONE));
    }
}
