package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.monitor.contention.CountedSkips.Pair;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Wait;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts how often the nodes won a job's lock, queued a trigger or skipped one. Redis keeps hourly skip counters longer
 * than the skip events, so the counters are used wherever they show more skips.
 *
 * @param won by node: triggers that started a run immediately, and takeovers
 * @param queued by node: triggers that waited
 * @param skips by node, reason and lock holder
 * @param reasons all skips by their reason, including those whose node is unknown
 */
record Totals(Map<String, Long> won, Map<String, Long> queued, Map<Pair, Long> skips, Map<String, Long> reasons) {
    /** The holder name used when an external program held the lock. */
    static final String FOREIGN = "foreign";

    /** The holder name used when the lock had been revoked. */
    static final String REVOKED = "revoked";

    static Totals of(JobTimeline timeline) {
        Map<String, Long> won = timeline.begins().stream()
                .filter(begin -> begin.triggered() || begin.takeover())
                .collect(Collectors.groupingBy(Begin::node, TreeMap::new, Collectors.counting()));
        Map<String, Long> queued = timeline.waits().stream()
                .collect(Collectors.groupingBy(Wait::node, TreeMap::new, Collectors.counting()));
        Map<Pair, Long> skips = skips(timeline);
        Map<String, Long> reasons = sumBy(skips, Pair::reason);
        timeline.counted().byReason().forEach((reason, count) -> reasons.merge(reason, count, Math::max));
        return new Totals(won, queued, skips, reasons);
    }

    private static Map<Pair, Long> skips(JobTimeline timeline) {
        Map<Pair, Long> skipCounts =
                timeline.skips().stream().collect(Collectors.groupingBy(Totals::pair, Collectors.counting()));
        timeline.counted()
                .byNode()
                .forEach((pair, count) -> skipCounts.merge(pair, unlessRevoked(pair, count, skipCounts), Math::max));
        skipCounts.values().removeIf(count -> count == 0);
        return skipCounts;
    }

    /**
     * Corrects an hourly counter's skips for an external holder. The counters also put revoked locks there, so the
     * skips that the events attribute to a revoked lock are subtracted.
     */
    private static long unlessRevoked(Pair pair, long count, Map<Pair, Long> skipCounts) {
        boolean foreign = pair.holder().filter(FOREIGN::equals).isPresent();
        Pair revoked = new Pair(pair.node(), pair.reason(), Optional.of(REVOKED));
        return foreign ? Math.max(0, count - skipCounts.getOrDefault(revoked, 0L)) : count;
    }

    private static Pair pair(Skip skip) {
        // Only a skip with the reason "held" is attributed to a revoked lock. A duplicate is not caused by the lock's
        // holder.
        if (skip.held() && skip.revoked()) {
            return new Pair(skip.node(), skip.reason().label(), Optional.of(REVOKED));
        }
        return pair(skip.node(), skip.reason().label(), skip.holder());
    }

    /** A held lock without a known holder is attributed to an external program. */
    static Pair pair(String node, String reason, Optional<String> holder) {
        boolean foreign = reason.equals("held") && holder.isEmpty();
        return new Pair(node, reason, foreign ? Optional.of(FOREIGN) : holder);
    }

    long skipped() {
        return sum(reasons.values().stream());
    }

    long skippedWithoutNode() {
        return skipped() - sum(skips.values().stream());
    }

    long tries() {
        return sum(won.values().stream()) + sum(queued.values().stream()) + skipped();
    }

    Map<String, Long> skippedByNode() {
        return sumBy(skips, Pair::node);
    }

    private static Map<String, Long> sumBy(Map<Pair, Long> skips, Function<Pair, String> part) {
        return skips.entrySet().stream()
                .collect(Collectors.groupingBy(
                        entry -> part.apply(entry.getKey()),
                        TreeMap::new,
                        Collectors.summingLong(Map.Entry::getValue)));
    }

    private static long sum(Stream<Long> counts) {
        return counts.mapToLong(Long::longValue).sum();
    }
}
