package io.github.indexercoordinator.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.chaos.ChaosOptions.Stores;
import io.github.indexercoordinator.chaos.DisruptionChecker.Finding;
import io.github.indexercoordinator.chaos.DisruptionChecker.Verdict;
import io.github.indexercoordinator.chaos.FaultLog.Fault;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the verdicts on killed and repeated runs. In most tests, {@code price} runs on web1 from second 100 to 102, and
 * the faults last from second 99 to 101.
 */
final class DisruptionCheckerTest {
    private static final long SECOND = 1_000_000;

    @ParameterizedTest
    @CsvSource({
        "FALLBACK, taken, '', VIOLATION",
        "FALLBACK, taken, mysql, VIOLATION",
        "FALLBACK, taken, web1-mysql web2-redis-0, VIOLATION",
        "FALLBACK, stores-silent, mysql web2, VIOLATION",
        "FALLBACK, stores-silent, mysql web1-redis-0, UNAVOIDABLE",
        "FALLBACK, expired, web1, UNAVOIDABLE",
        "REQUIRED, stores-silent, redis-0, VIOLATION",
        "REQUIRED, stores-silent, web1-mysql, UNAVOIDABLE",
        "REQUIRED, taken, mysql redis-0, VIOLATION",
        "REDLOCK, stores-silent, redis-1, VIOLATION",
        "REDLOCK, stores-silent, redis-1 web1-redis-2, UNAVOIDABLE",
        "REDLOCK, taken, redis-1 redis-2, VIOLATION"
    })
    void killedRunIsAViolationUnlessAFaultExplainsIt(Stores stores, String cause, String targets, Verdict verdict) {
        DisruptionChecker checker = new DisruptionChecker(
                List.of(run(Job.PRICE, 100, "beat")), List.of(lost(cause)), faults(stores, targets));

        assertThat(checker.kills()).extracting(Finding::verdict).containsExactly(verdict);
    }

    @ParameterizedTest
    @CsvSource({"STOCK, 101, UNAVOIDABLE", "STOCK, 97, VIOLATION", "STOCK, 103, VIOLATION", "GRID, 101, VIOLATION"})
    void onlyASimultaneousRunUnderTheSameLockIsASecondHolder(Job job, long start, Verdict verdict) {
        DisruptionChecker checker = new DisruptionChecker(
                List.of(run(Job.PRICE, 100, "beat"), run(job, start, "end")),
                List.of(lost("taken")),
                faults(Stores.FALLBACK, ""));

        assertThat(checker.kills()).extracting(Finding::verdict).containsExactly(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "succeeded, web1-mysql, VIOLATION",
        "succeeded, web1, UNAVOIDABLE",
        "lock-lost, '', UNAVOIDABLE",
        "succeeded, web1-mysql web2-redis-0, VIOLATION",
        "succeeded, web2-mysql redis-0!, DOCUMENTED_EXCEPTION"
    })
    void repeatedRunIsAViolationUnlessAFaultExplainsIt(String outcome, String targets, Verdict verdict) {
        DisruptionChecker checker = new DisruptionChecker(
                List.of(run(Job.PRICE, 100, "end"), run(Job.PRICE, 110, "end")),
                List.of(line("released", "outcome=" + outcome)),
                faults(Stores.FALLBACK, targets));

        assertThat(checker.repeats()).extracting(Finding::verdict).containsExactly(verdict);
    }

    @Test
    void retriesAndTakeoversDoNotCountAsRepeatedRuns() {
        List<RecordedRun> runs =
                List.of(run(Job.IMPORT, 100, "fail"), run(Job.IMPORT, 110, "beat"), run(Job.IMPORT, 120, "end"));

        assertThat(new DisruptionChecker(runs, List.of(), faults(Stores.FALLBACK, "")).repeats())
                .isEmpty();
    }

    @Test
    void storeFaultsFarApartDoNotCountAsADocumentedException() {
        FaultLog faults = new FaultLog(
                Stores.FALLBACK,
                List.of(
                        new Fault("mysql", false, 70 * SECOND, 80 * SECOND),
                        new Fault("redis-0", true, 97 * SECOND, 101 * SECOND)));

        assertThat(faults.hasException(70 * SECOND, 102 * SECOND)).isFalse();
    }

    private static RecordedRun run(Job job, long second, String state) {
        long start = second * SECOND;
        return new RecordedRun(job, "run" + second, start, "t-1", 1, "web1:1", start, start + 2 * SECOND, 0, state);
    }

    private static String lost(String cause) {
        return line("lock-lost", "cause=" + cause);
    }

    private static String line(String event, String field) {
        return "ts=%s level=warn msg=%s indexer=price node=web1 run=run100 fence=%d %s"
                .formatted(Instant.ofEpochSecond(102), event, 100 * SECOND, field);
    }

    /** @param targets separated by spaces; a trailing {@code !} marks a data loss */
    private static FaultLog faults(Stores stores, String targets) {
        return new FaultLog(
                stores,
                Stream.of(targets.split(" ", -1))
                        .filter(target -> !target.isEmpty())
                        .map(target ->
                                new Fault(target.replace("!", ""), target.endsWith("!"), 99 * SECOND, 101 * SECOND))
                        .toList());
    }
}
