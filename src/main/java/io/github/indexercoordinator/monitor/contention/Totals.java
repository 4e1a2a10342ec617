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
 * Counts the nodes' attempts and their outcomes. Where the hourly counters have more skips than the history,
 * they count.
 *
 * @param won by node: triggers that led to a run at once, and takeovers
 * @param queued by node: triggers that waited
 * @param skips by who was skipped, why, and because of whom
 * @param reasons all skips by their reason, including those whose node is unknown
 */
record Totals(Map<String, Long> won, Map<String, Long> queued, Map<Pair, Long> skips, Map<String, Long> reasons) {
    /** Stands for the holder of a skip that another program caused. */
    static final String FOREIGN = "foreign";

    /** Stands for the holder of a lock that somebody has taken away. */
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
        Map<Pair, Long> told =
                timeline.skips().stream().collect(Collectors.groupingBy(Totals::pair, Collectors.counting()));
        timeline.counted()
                .byNode()
                .forEach((pair, count) -> told.merge(pair, unlessRevoked(pair, count, told), Math::max));
        told.values().removeIf(count -> count == 0);
        return told;
    }

    /** The counters do not tell a revoked lock from another program's. */
    private static long unlessRevoked(Pair pair, long count, Map<Pair, Long> told) {
        boolean foreign = pair.holder().filter(FOREIGN::equals).isPresent();
        Pair revoked = new Pair(pair.node(), pair.reason(), Optional.of(REVOKED));
        return foreign ? Math.max(0, count - told.getOrDefault(revoked, 0L)) : count;
    }

    private static Pair pair(Skip skip) {
        // As the counters do: a duplicate is nobody's fault.
        if (skip.held() && skip.revoked()) {
            return new Pair(skip.node(), skip.reason().label(), Optional.of(REVOKED));
        }
        return pair(skip.node(), skip.reason().label(), skip.holder());
    }

    /** Only of another program's lock is it not known whose it is. */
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
