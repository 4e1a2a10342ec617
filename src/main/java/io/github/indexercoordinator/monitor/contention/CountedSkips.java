package io.github.indexercoordinator.monitor.contention;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The sums of one job's hourly skip counters, which are retained longer than the skip events. Immutable.
 *
 * @param byHour all skips, by the start of their hour
 * @param byReason all skips, by their reason
 * @param byNode those of the skips whose node is known
 */
public record CountedSkips(Map<Instant, Long> byHour, Map<String, Long> byReason, Map<Pair, Long> byNode) {
    public CountedSkips {
        byHour = Map.copyOf(byHour);
        byReason = Map.copyOf(byReason);
        byNode = Map.copyOf(byNode);
    }

    /** The node that skipped a job, its reason, and the holder of the lock. */
    public record Pair(String node, String reason, Optional<String> holder) {}
}
