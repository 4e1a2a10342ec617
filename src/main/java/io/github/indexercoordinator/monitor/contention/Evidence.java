package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.End;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A job's timeline, with the derived facts that the verdicts share. A <em>burst</em> is a group of triggers that
 * arrived within a few seconds. A skip is <em>early</em> if another node was faster to start the same run, and
 * <em>late</em> if an earlier run was still in progress. Immutable.
 */
final class Evidence {
    /** The minimum number of bursts from which a typical interval is derived. */
    private static final int MIN_BURSTS_FOR_INTERVAL = 3;

    private final JobTimeline timeline;
    private final List<TriggerBurst> bursts;
    private final Map<String, Optional<String>> triggers = new HashMap<>();
    private final Set<Skip> served = new HashSet<>();
    private final Set<String> dead = new HashSet<>();

    Evidence(JobTimeline timeline) {
        this.timeline = timeline;
        bursts = TriggerBurst.of(timeline);
        for (Begin begin : timeline.begins()) {
            triggers.put(begin.runId(), begin.triggerId());
            begin.previousRun().filter(run -> begin.takeover()).ifPresent(dead::add);
        }
        bursts.stream().filter(TriggerBurst::served).forEach(burst -> served.addAll(burst.skips()));
    }

    JobTimeline timeline() {
        return timeline;
    }

    List<TriggerBurst> bursts() {
        return bursts;
    }

    /** The typical interval between bursts; empty when there are too few. */
    Optional<Duration> interval() {
        List<Duration> gaps = new ArrayList<>();
        for (int i = 1; i < bursts.size(); i++) {
            gaps.add(Duration.between(bursts.get(i - 1).at(), bursts.get(i).at()));
        }
        return bursts.size() < MIN_BURSTS_FOR_INTERVAL
                ? Optional.empty()
                : Optional.of(Quantiles.of(gaps).median());
    }

    /** The durations of completed runs, ignoring runs that were interrupted. Empty if no run completed. */
    Optional<Quantiles> durations() {
        List<Duration> all = timeline.ends().stream()
                .filter(End::completed)
                .map(End::duration)
                .toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(Quantiles.of(all));
    }

    /** The skips caused by a held lock for which the age of the holder's run is known. */
    List<Skip> skipsWithRunAge() {
        return timeline.skips().stream()
                .filter(skip -> skip.held() && skip.intoRun().isPresent())
                .toList();
    }

    /** Whether a skip was caused by an earlier trigger's run that was still in progress, not by a dead node's lease. */
    boolean late(Skip skip) {
        return afterStart(skip) && !byDead(skip);
    }

    /** Whether the lock was held by a different trigger's run, which was older than {@link TriggerBurst#WINDOW}. */
    boolean afterStart(Skip skip) {
        return skip.held()
                && skip.intoRun()
                        .filter(into -> into.compareTo(TriggerBurst.WINDOW) > 0)
                        .isPresent()
                && !own(skip);
    }

    /** Whether a skip was caused by the unexpired lease of a dead node, whose run was later taken over. */
    boolean byDead(Skip skip) {
        return skip.holdersRun().filter(dead::contains).isPresent();
    }

    private boolean own(Skip skip) {
        Optional<String> begunBy = skip.holdersRun().flatMap(run -> triggers.getOrDefault(run, Optional.empty()));
        return begunBy.isPresent() && begunBy.equals(skip.triggerId());
    }

    /**
     * Whether another node is assumed to have been faster. This is true for a "held" skip that is not late, if the age
     * of the holder's run is known, and for a duplicate in a burst that started a run.
     */
    boolean early(Skip skip) {
        return skip.covered() && !late(skip) && (skip.held() ? skip.intoRun().isPresent() : served.contains(skip));
    }

    /** Bursts that started no run, because the previous run was still in progress. */
    List<TriggerBurst> outlasted() {
        return bursts.stream()
                .filter(burst -> !burst.served() && burst.skips().stream().anyMatch(this::late))
                .toList();
    }
}
