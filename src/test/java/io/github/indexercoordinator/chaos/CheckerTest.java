package io.github.indexercoordinator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.chaos.Triggers.Accepted;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the chaos test's checker detects violations in constructed histories. */
final class CheckerTest {
    private static RecordedRun run(Job job, long start, long last, String state) {
        return new RecordedRun(job, "run" + start, start, "t-1", 1, "web2:1", start, last, 0, state);
    }

    private static Checker checker(RecordedRun... runs) {
        return new Checker(List.of(runs), List.of());
    }

    @Test
    void queuedTriggerIsLostUnlessARunStartsAfterIt() {
        Checker checker = new Checker(
                List.of(run(Job.GRID, 1, 9, "end"), run(Job.PRICE, 1, 9, "end")),
                List.of("msg=skipped indexer=grid triggerId=t-2 reason=held"));

        assertThat(checker.lostTriggers(List.of(new Accepted(Job.GRID, "t-2", 5))))
                .hasSize(1);
        assertThat(checker.lostTriggers(List.of(new Accepted(Job.PRICE, "t-3", 5))))
                .isEmpty();
    }

    @Test
    void runThatIsGivenUpInTheSameSecondExcusesATrigger() {
        Checker checker =
                new Checker(List.of(), List.of("ts=1970-01-01T00:00:05.400Z msg=skipped indexer=grid reason=given-up"));

        assertThat(checker.lostTriggers(List.of(new Accepted(Job.GRID, "t-1", 5_000_000))))
                .isEmpty();
        assertThat(checker.lostTriggers(List.of(new Accepted(Job.GRID, "t-2", 6_000_000))))
                .hasSize(1);
    }

    @Test
    void fleetWithoutRunsFailsTheProgressChecks() {
        assertThat(checker().noProgress()).isPresent();
        assertThat(checker().lostSlots(1, 130_000_000)).hasSize(2);
    }

    @Test
    void checkerDetectsUnsafeRuns() {
        Checker checker = checker(
                run(Job.PRICE, 1, 9, "end"),
                run(Job.STOCK, 2, 9, "end"),
                run(Job.BACKUP, 3, 9, "end"),
                run(Job.MAIL, 10, 11, "beat"),
                run(Job.MAIL, 12, 13, "end"),
                run(Job.REPORT, 14, 15, "end"));

        assertThat(checker.unsafeRuns())
                .map(line -> line.substring(0, line.indexOf(':')))
                .containsExactly(
                        "overlap",
                        "maxRuns exceeded",
                        "ran on the wrong node",
                        "repeated despite onInterrupt",
                        "more follow-ups than successes");
    }

    @Test
    void checkerDetectsLostRetriesAndDependentRuns() {
        RecordedRun success = run(Job.IMPORT, 1, 5, "end");

        assertThat(checker(run(Job.IMPORT, 1, 5, "fail")).missingFollowUp()).isPresent();
        assertThat(checker(success, run(Job.REPORT, 4, 9, "end")).missingFollowUp())
                .isPresent();
        assertThat(checker(success, run(Job.REPORT, 6, 9, "end")).missingFollowUp())
                .isEmpty();
    }
}
