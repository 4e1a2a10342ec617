package io.github.indexercoordinator.demo;

import java.util.ArrayList;
import java.util.List;

/** Detects the renewals of a lock from repeated readings of its remaining TTL. */
final class Renewals {
    private final List<String> seen = new ArrayList<>();
    private long last = Long.MAX_VALUE;

    /**
     * Adds a reading.
     *
     * @return the number of renewals detected so far
     */
    int add(long millisLeft) {
        if (millisLeft > last) {
            seen.add(last + " → " + millisLeft + " ms");
        }
        last = millisLeft;
        return seen.size();
    }

    @Override
    public String toString() {
        return String.join(", ", seen);
    }
}
