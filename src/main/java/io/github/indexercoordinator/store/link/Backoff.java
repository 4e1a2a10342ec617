package io.github.indexercoordinator.store.link;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter. The base delay doubles up to a limit. Each actual delay is a random value between
 * half the base and the full base, so that the nodes of a fleet do not all retry at the same moment. Not thread-safe.
 */
public final class Backoff {
    private final Duration first;
    private final Duration limit;
    private final RandomGenerator random;
    private Duration next;

    public Backoff(Duration first, Duration limit, RandomGenerator random) {
        this.first = first;
        this.limit = limit;
        this.random = random;
        this.next = first;
    }

    /** Returns the delay before the next attempt, and doubles the base delay up to the limit. */
    public Duration next() {
        long whole = next.toMillis();
        next = next.multipliedBy(2).compareTo(limit) < 0 ? next.multipliedBy(2) : limit;
        return Duration.ofMillis(whole - random.nextLong(whole / 2 + 1));
    }

    /** Returns to the initial delay. */
    public void reset() {
        next = first;
    }
}
