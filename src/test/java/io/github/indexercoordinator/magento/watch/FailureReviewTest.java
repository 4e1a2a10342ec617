package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.IndexerState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests when a failed rebuild or purge counts as repaired. The rebuild of prices and search ran from 10:00:00.5 to
 * 10:00:30.5.
 */
final class FailureReviewTest {
    private static final long START = Instant.parse("2026-11-30T10:00:00.500Z").toEpochMilli();

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another job has rebuilt search,         cli,              10:00:00, valid,     10:02:00, true",
        "search is still invalid,                cli,              10:00:10, invalid,   10:02:00, false",
        "search is suspended,                    cli,              10:00:10, suspended, 10:02:00, false",
        "prices were never rebuilt,              cli,              09:00:00, valid,     10:02:00, false",
        "only invalid indexes were asked for,    reindex-required, 09:00:00, valid,     10:02:00, true",
        "nothing has changed since the failure,  reindex-required, 10:00:10, valid,     10:00:30, false",
    })
    void failedRebuildCountsAsRepairedOnlyIfIndexStatesProveIt(
            String name, String source, String price, String status, String search, boolean repaired) {
        RunInfo failed = new RunInfo(
                "web1",
                "t1",
                source,
                "",
                RunInfo.Reason.TRIGGER,
                1,
                "",
                "",
                START,
                RunOutcome.FAILED,
                "",
                START + 30_000,
                RunInfo.Failures.NONE);
        Map<String, IndexerState> states = Map.of(
                "price", new IndexerState("valid", "2026-11-30 " + price),
                "search", new IndexerState(status, "2026-11-30 " + search));

        assertThat(FailureReview.isRepaired(failed, List.of("price", "search"), states))
                .isEqualTo(repaired);
    }

    @ParameterizedTest
    @CsvSource({
        "price: purge: error: refused, succeeded, 121, true",
        "price: purge: error: refused, succeeded, 30,  false",
        "price: purge: error: refused, failed,    121, false",
        "price: error: a plugin threw, succeeded, 121, false",
    })
    void failedPurgeIsCompleteOnceIndexCronKeepsSucceeding(String error, String outcome, long seconds, boolean purged) {
        LastRun started = new LastRun(1, "web1:1:a", 1, RunInfo.NONE.withStart(START));
        RunInfo failed =
                started.ended(RunOutcome.FAILED, "", START).withError(error).info();
        LastRun update = started.ended(RunOutcome.of(outcome), "", START + seconds * 1000);
        Ledger indexCron = new Ledger(update, 1, 1, Ledger.NONE.nextTrigger(), Ledger.NONE.pause(), Map.of(), Map.of());

        assertThat(FailureReview.isPurged(failed, indexCron)).isEqualTo(purged);
    }
}
