package io.github.indexercoordinator.monitor.contention;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sums of one job's hourly skip counters, which are retained longer than the skip events. Immutable.
 *
 * @param byHour all skips, by the start of their hour
 * @param byReason all skips, by their reason
 * @param byNode the skips whose node is known
 * @param unusual the individual hourly counters for the reasons in {@link TrimmedSkips#REASONS}
 */
public record CountedSkips(
        Map<Instant, Long> byHour, Map<String, Long> byReason, Map<Pair, Long> byNode, List<HourlyCount> unusual) {
    public CountedSkips {
        byHour = Map.copyOf(byHour);
        byReason = Map.copyOf(byReason);
        byNode = Map.copyOf(byNode);
        unusual = List.copyOf(unusual);
    }

    /**
     * One hour's skips for one reason.
     *
     * @param node empty for the sum of all nodes
     */
    public record HourlyCount(Instant hour, String reason, Optional<String> node, long count) {}

    /** The node that skipped a job, its reason, and the holder of the lock. */
    public record Pair(String node, String reason, Optional<String> holder) {}
}
