package io.github.indexercoordinator.monitor.contention;

import java.time.Duration;
import java.util.Collection;
import java.util.List;

/** Sorted durations. Quantiles use the nearest-rank method, so each is one of the durations. Immutable, never empty. */
record Quantiles(List<Duration> ascending) {
    static Quantiles of(Collection<Duration> lengths) {
        if (lengths.isEmpty()) {
            throw new IllegalArgumentException("quantiles require at least one duration");
        }
        return new Quantiles(lengths.stream().sorted().toList());
    }

    /** The smallest duration that at least {@code share} of the durations do not exceed. */
    Duration at(double share) {
        int rank = (int) Math.ceil(share * ascending.size());
        return ascending.get(Math.max(1, rank) - 1);
    }

    Duration median() {
        return at(0.5);
    }

    /** Whether there are enough durations for the 95th percentile to be meaningful. */
    boolean many() {
        return ascending.size() >= 20;
    }

    Duration longest() {
        return ascending.get(ascending.size() - 1);
    }
}
