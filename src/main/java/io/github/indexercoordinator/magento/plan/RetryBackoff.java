package io.github.indexercoordinator.magento.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * Counts a run's failed attempts, and computes the delay before the next one. Immutable.
 *
 * @param contention attempts that ended with a deadlock or a lock wait timeout
 * @param locked attempts that Magento refused or silently skipped because of its own mark or lock
 */
record RetryBackoff(int contention, int locked) {
    static final RetryBackoff NONE = new RetryBackoff(0, 0);

    private static final int MAX_CONTENTION_RETRIES = 2;

    /** The delays total at most 30 s, during which the run's locks are held. */
    private static final int MAX_LOCKED_RETRIES = 4;

    private static final Duration BASE_DELAY = Duration.ofSeconds(2);

    /** Counts one more attempt with this verdict. */
    RetryBackoff plus(Verdict verdict) {
        return switch (verdict) {
            case RETRYABLE -> new RetryBackoff(contention + 1, locked);
            case MAGENTO_LOCKED, NO_OP -> new RetryBackoff(contention, locked + 1);
            default -> this;
        };
    }

    /**
     * The delay after the last counted attempt; empty if it is not retried.
     *
     * @param jitter from 0 to 1, so that the parties to a deadlock do not retry at the same time
     */
    Optional<Duration> next(Verdict verdict, double jitter) {
        if (verdict == Verdict.RETRYABLE && contention <= MAX_CONTENTION_RETRIES) {
            return Optional.of(scaled(BASE_DELAY.multipliedBy(contention), 0.25 + 0.75 * jitter));
        }
        if ((verdict == Verdict.MAGENTO_LOCKED || verdict == Verdict.NO_OP) && locked <= MAX_LOCKED_RETRIES) {
            return Optional.of(scaled(BASE_DELAY.multipliedBy(1L << (locked - 1)), 0.75 + 0.25 * jitter));
        }
        return Optional.empty();
    }

    private static Duration scaled(Duration duration, double factor) {
        return Duration.ofMillis((long) (duration.toMillis() * factor));
    }
}
