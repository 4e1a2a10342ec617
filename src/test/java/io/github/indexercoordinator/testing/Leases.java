package io.github.indexercoordinator.testing;

import org.junit.jupiter.api.TestInfo;

/**
 * Chooses the lock TTL for a test class in which only some tests cover expiry. The other tests get a long TTL, because
 * a short lease can expire on a busy machine.
 */
public final class Leases {
    /** Tags a test that waits for a lease to expire, or that holds a lock for longer than its TTL. */
    public static final String EXPIRY = "expiry";

    private Leases() {}

    /** Returns {@code shortTtl} for a test that is tagged {@link #EXPIRY}, and 30 seconds for any other. */
    public static String ttl(TestInfo test, String shortTtl) {
        return test.getTags().contains(EXPIRY) ? shortTtl : "30s";
    }
}
