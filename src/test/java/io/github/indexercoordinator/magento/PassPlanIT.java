package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the next pass is chosen. */
@Tag("gate")
final class PassPlanIT {
    /**
     * PHP code that prints the pass that follows each result. Brackets enclose the views of a pass, and "!" marks a
     * final attempt.
     */
    private static final String RUN = """
            $plan = new PassPlan();
            foreach (explode(' ', $argv[2]) as $result) {
                if ($result === 'killed') {
                    $plan = $plan->asRecovery();
                }
                $resumable = str_contains($result, 'postponed') ? ['price'] : [];
                $plan = $plan->next(str_contains($result, 'failed'), $resumable, str_contains($result, 'backlog'));
                echo $plan?->kind->name ?? 'end', $plan?->views ? '[' . implode($plan->views) . ']' : '';
                echo $plan?->isFinalAttempt($argv[1] === 'scheduled') ? '! ' : ' ';
            }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            scheduled | done                         | end
            scheduled | backlog backlog done         | REGULAR REGULAR end
            scheduled | failed failed done           | RETRY RETRY! end
            watch     | failed done                  | RETRY! end
            scheduled | failed backlog failed        | RETRY REGULAR RETRY
            scheduled | failed+postponed+backlog     | RETRY
            scheduled | postponed+backlog backlog    | POSTPONED[price] REGULAR
            scheduled | failed failed postponed      | RETRY RETRY! POSTPONED[price]
            scheduled | postponed failed failed done | POSTPONED[price] POSTPONED_RETRY[price] POSTPONED_RETRY[price]! end
            scheduled | postponed killed done        | POSTPONED[price] REGULAR end
            scheduled | failed killed failed         | RETRY RETRY RETRY!
            """)
    void retryPrecedesPostponedViewsWhichPrecedeTheNextSlice(String run, String results, String passes)
            throws Exception {
        assertThat(SliceCode.run(RUN, run, results).strip()).isEqualTo(passes);
    }
}
