package io.github.indexercoordinator.magento.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RetryBackoffTest {
    private static List<Duration> pauses(Verdict always, double jitter) {
        List<Duration> pauses = new ArrayList<>();
        RetryBackoff backoff = RetryBackoff.NONE.plus(always);
        for (Optional<Duration> next = backoff.next(always, jitter);
                next.isPresent();
                next = backoff.next(always, jitter)) {
            pauses.add(next.get());
            backoff = backoff.plus(always);
        }
        return pauses;
    }

    @Test
    void deadlockIsRetriedTwice() {
        assertEquals(List.of(Duration.ofSeconds(2), Duration.ofSeconds(4)), pauses(Verdict.RETRYABLE, 1));
    }

    @Test
    void jitterShortensTheDelaysOfDeadlockRetries() {
        assertEquals(List.of(Duration.ofMillis(500), Duration.ofSeconds(1)), pauses(Verdict.RETRYABLE, 0));
    }

    @Test
    void magentoLockIsRetriedWithExponentialBackoff() {
        assertEquals(
                List.of(Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofSeconds(8), Duration.ofSeconds(16)),
                pauses(Verdict.MAGENTO_LOCKED, 1));
    }

    @Test
    void deadlockAndMagentoLockRetriesAreCountedSeparately() {
        RetryBackoff locked = RetryBackoff.NONE.plus(Verdict.MAGENTO_LOCKED).plus(Verdict.MAGENTO_LOCKED);
        assertTrue(locked.plus(Verdict.RETRYABLE).next(Verdict.RETRYABLE, 0).isPresent());
    }

    @ParameterizedTest
    @EnumSource(names = {"SUCCEEDED", "FAILED", "NEEDS_REPAIR"})
    void successFailureAndNeededRepairAreNotRetried(Verdict verdict) {
        assertEquals(List.of(), pauses(verdict, 1));
    }
}
