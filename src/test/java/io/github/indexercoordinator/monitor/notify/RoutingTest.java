package io.github.indexercoordinator.monitor.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.NotifySettings.Filter;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RoutingTest {
    private static Routing routing(Filter filter) throws Exception {
        return new Routing(filter, Fleet.configuration("web1", """
                notify: { failures: 3 }
                jobs: { feed: {}, backup: { failures: 1 }, flaky: { failures: 5 } }
                """));
    }

    private static Problem critical(String subject) {
        return Problem.critical(ProblemKind.FAILING, subject, "It failed.", "");
    }

    private static Problem warning(String subject) {
        return Problem.warning(ProblemKind.HUNG, subject, "It hangs.", "");
    }

    @ParameterizedTest
    @CsvSource({"feed, 3", "backup, 1", "flaky, 5", "unknown, 3"})
    void failuresAtOrAboveTheThresholdAreSent(String job, int threshold) throws Exception {
        Routing routing = routing(Filter.ALL);

        for (int failures = 1; failures < 10; failures++) {
            assertThat(routing.test(critical(job).withFailures(failures)))
                    .as("after %d failures", failures)
                    .isEqualTo(failures >= threshold);
        }
    }

    @Test
    void failureThresholdDoesNotApplyToOtherProblems() throws Exception {
        assertThat(routing(Filter.ALL)).accepts(warning("flaky"), critical("redis"));
    }

    @Test
    void targetCanLeaveOutWarnings() throws Exception {
        assertThat(routing(new Filter(List.of(), /* onlyCritical= */ true)))
                .accepts(critical("feed"), critical("redis"))
                .rejects(warning("feed"));
    }

    @Test
    void jobFilterMatchesAnyOfItsPatternsButNeverANodeName() throws Exception {
        assertThat(routing(new Filter(List.of("fe*", "backup", "web*"), /* onlyCritical= */ false)))
                .accepts(warning("feed"), critical("backup"))
                .rejects(critical("flaky"), critical("web1"));
    }
}
