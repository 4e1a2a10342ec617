package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Wait;
import io.github.indexercoordinator.monitor.contention.SkipPeriod.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds a job's <em>unserved</em> triggers: those that were queued, or skipped without any node running them. It omits
 * <em>routine</em> skips, which only mean that another node handled the same trigger.
 */
final class UnservedTriggers {
    /** A run that started at most this long before a schedule slot counts as that slot's run. */
    private static final Duration SAME_SLOT = Duration.ofMillis(500);

    private final Evidence evidence;
    private final JobTimeline timeline;
    private final Map<String, Instant> startsByTrigger = new HashMap<>();
    private final Set<String> knownRuns = new HashSet<>();
    private final NavigableSet<Instant> starts = new TreeSet<>();

    // The ids and times of the <em>decided</em> triggers: some node ran or queued them, or skipped them for a reason
    // that applies to the whole fleet.
    private final Set<String> decidedIds = new HashSet<>();
    private final NavigableSet<Instant> decidedAt = new TreeSet<>();

    /** One node's report of a trigger that started no run. */
    record Unserved(
            Kind kind, String reason, Instant at, String node, Optional<String> id, Optional<String> holdersRun) {}

    UnservedTriggers(Evidence evidence) {
        this.evidence = evidence;
        timeline = evidence.timeline();
        for (Begin begin : timeline.begins()) {
            begin.triggerId().ifPresent(id -> startsByTrigger.put(id, begin.at()));
            knownRuns.add(begin.runId());
            starts.add(begin.at());
            addDecision(begin.at(), begin.triggerId());
        }
        timeline.waits().forEach(wait -> addDecision(wait.at(), wait.triggerId()));
        for (Skip skip : timeline.skips()) {
            if (skip.covered() || skip.reason() == SkipReason.PAUSED) {
                addDecision(skip.at(), skip.triggerId());
            }
            // A routine skip proves that a run started, even if the history lacks that run.
            if (skip.covered()
                    && !timeline.extent().hasRunsAt(skip.at())
                    && reason(skip).isEmpty()) {
                starts.add(skip.at());
            }
        }
    }

    private void addDecision(Instant at, Optional<String> id) {
        decidedAt.add(at);
        id.ifPresent(decidedIds::add);
    }

    /** The unserved triggers, oldest first. */
    List<Unserved> all() {
        List<Unserved> all = new ArrayList<>();
        for (Skip skip : timeline.skips()) {
            reason(skip)
                    .ifPresent(reason -> all.add(new Unserved(
                            Kind.SKIPPED, reason, skip.at(), skip.node(), skip.triggerId(), skip.holdersRun())));
        }
        for (Wait wait : timeline.waits()) {
            if (!hadStarted(wait)) {
                all.add(new Unserved(
                        Kind.QUEUED, reason(wait), wait.at(), wait.node(), wait.triggerId(), wait.holdersRun()));
            }
        }
        all.sort(Comparator.comparing(Unserved::at));
        return all;
    }

    /** Whether a run started after {@code from} and no later than {@code to}. */
    boolean ranBetween(Instant from, Instant to) {
        return !starts.subSet(from, false, to, true).isEmpty();
    }

    /**
     * Whether a queued trigger's run had already started. One node can report a trigger as queued just after another
     * node has started its run.
     */
    private boolean hadStarted(Wait wait) {
        if (wait.triggerId().isEmpty()) {
            return ranBetween(wait.at().minus(TriggerBurst.WINDOW), wait.at());
        }
        return !startsByTrigger
                .getOrDefault(wait.triggerId().get(), Instant.MAX)
                .isAfter(wait.at());
    }

    /**
     * The reason for a wait. A deployment also holds the locks of jobs and groups, so it is recognized by its run id.
     */
    private String reason(Wait wait) {
        if (wait.holdersRun().filter(timeline.deployments()::contains).isPresent()) {
            return QueueReason.DEPLOYMENT.label();
        }
        return wait.reason().label();
    }

    /** The reason to report for a skip; empty for a routine skip. */
    private Optional<String> reason(Skip skip) {
        Optional<String> label = Optional.of(skip.reason().label());
        return switch (skip.reason()) {
            case DUPLICATE -> Optional.empty();
            case HELD -> heldReason(skip);
            case PAUSED, GIVEN_UP -> label;
            case DISABLED, UNAVAILABLE -> label.filter(any -> !decidedElsewhere(skip));
            // Another node normally runs such a trigger, so only a complete history can show that no node did.
            case DRAINING, NOT_ELIGIBLE ->
                label.filter(any -> timeline.extent().hasRunsAt(skip.at()) && !decidedElsewhere(skip));
        };
    }

    private Optional<String> heldReason(Skip skip) {
        if (skip.revoked()) {
            return Optional.of(Totals.REVOKED);
        }
        if (skip.byExternalHolder()) {
            return Optional.of("foreign-holder");
        }
        if (!evidence.afterStart(skip) && !missedSlot(skip)) {
            return Optional.empty();
        }
        return Optional.of(evidence.byDead(skip) ? "holder-vanished" : SkipReason.HELD.label());
    }

    /**
     * Whether a schedule slot was skipped because an earlier run held the lock. This needs its own check because slots
     * can be closer together than the triggers of one burst.
     */
    private boolean missedSlot(Skip skip) {
        return skip.scheduled()
                && skip.holdersRun().filter(knownRuns::contains).isPresent()
                && skip.triggerId().filter(startsByTrigger::containsKey).isEmpty()
                && skip.intoRun().orElse(Duration.ZERO).compareTo(SAME_SLOT) > 0;
    }

    private boolean decidedElsewhere(Skip skip) {
        if (skip.triggerId().filter(decidedIds::contains).isPresent()) {
            return true;
        }
        // Cron on each server sends its own trigger, with a different id or none.
        return !decidedAt
                .subSet(skip.at().minus(TriggerBurst.WINDOW), skip.at().plus(TriggerBurst.WINDOW))
                .isEmpty();
    }
}
