package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.QueueReason;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.SkipPeriod.Kind;
import io.github.indexercoordinator.monitor.contention.UnservedTriggers.Unserved;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Explains the gaps between a job's runs by grouping the triggers that started no run into periods. */
final class SkipPeriods {
    /** A single trigger that waits for less than this is routine and is not listed. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(30);

    private final JobTimeline timeline;
    private final UnservedTriggers triggers;
    private final TrimmedSkips trimmed;
    private final Optional<Duration> interval;
    private final NavigableMap<Instant, Begin> begins = new TreeMap<>();

    SkipPeriods(Evidence evidence) {
        timeline = evidence.timeline();
        triggers = new UnservedTriggers(evidence);
        trimmed = new TrimmedSkips(timeline);
        interval = evidence.interval();
        timeline.begins().forEach(begin -> begins.put(begin.at(), begin));
    }

    /**
     * Lists the newest periods. The limit applies to each reason, so that many periods with one reason (the lock was
     * held) cannot hide a rare one (a pause).
     */
    JsonObject json(int maxPerReason) {
        List<SkipPeriod> all = newestFirst();
        Map<String, Integer> seen = new HashMap<>();
        JsonArray listed = new JsonArray();
        for (SkipPeriod period : all) {
            if (seen.merge(period.reason(), 1, Integer::sum) <= maxPerReason) {
                listed.add(period.json());
            }
        }
        return new JsonObject()
                .put("skipPeriods", listed)
                .put("skipPeriodsOmitted", all.size() - listed.size())
                .put(
                        "skipPeriodsCompleteSince",
                        completeSince().map(EventJson::timestamp).orElse(null));
    }

    private Optional<Instant> completeSince() {
        Instant skipsSince = trimmed.exist() ? timeline.extent().oldestSkip() : timeline.since();
        return timeline.extent().runsSince().map(runsSince -> runsSince.isAfter(skipsSince) ? runsSince : skipsSince);
    }

    List<SkipPeriod> newestFirst() {
        List<SkipPeriod> periods = new ArrayList<>(trimmed.periods());
        for (List<Unserved> series : series()) {
            Unserved first = series.get(0);
            periods.add(new SkipPeriod(first.kind(), first.reason(), first.at(), end(series), count(series)));
        }
        return periods.stream()
                .filter(period -> !isBriefWait(period))
                .sorted(Comparator.comparing(SkipPeriod::from).reversed().thenComparing(SkipPeriod::reason))
                .toList();
    }

    /**
     * Groups consecutive triggers into series, each of which becomes a period. Nodes can report different reasons at
     * the same time, so each reason has its own series.
     */
    private List<List<Unserved>> series() {
        List<List<Unserved>> all = new ArrayList<>();
        Map<String, List<Unserved>> latest = new HashMap<>();
        for (Unserved trigger : triggers.all()) {
            String cause = trigger.kind() + " " + trigger.reason();
            List<Unserved> series = latest.get(cause);
            if (series == null || !continues(series.get(series.size() - 1), trigger)) {
                series = new ArrayList<>();
                latest.put(cause, series);
                all.add(series);
            }
            series.add(trigger);
        }
        return all;
    }

    private boolean continues(Unserved previous, Unserved next) {
        if (triggers.ranBetween(previous.at(), next.at())) {
            return false;
        }
        if (timeline.extent().hasRunsAt(previous.at())) {
            return true;
        }
        // The history may lack a run between the two triggers, so other evidence must show that they belong together.
        if (next.kind() != Kind.QUEUED || timeline.extent().runsSince().isPresent()) {
            return interval.isEmpty() || areConsecutive(previous, next);
        }
        if (next.holdersRun().isPresent() && next.holdersRun().equals(previous.holdersRun())) {
            return true;
        }
        // A deployment blocks every node, even before it holds the locks.
        return next.reason().equals(QueueReason.DEPLOYMENT.label()) && areConsecutive(previous, next);
    }

    private boolean areConsecutive(Unserved previous, Unserved next) {
        Duration gap = Duration.between(previous.at(), next.at());
        return interval.filter(usual -> gap.compareTo(usual.plus(usual.dividedBy(2))) <= 0)
                .isPresent();
    }

    /**
     * When a series ends: at its last trigger, or at the start of the run for which its triggers waited. Queued
     * triggers can be cancelled, so the next run counts only if it has the id of one of them.
     */
    private Instant end(List<Unserved> series) {
        Unserved last = series.get(series.size() - 1);
        if (last.kind() != Kind.QUEUED) {
            return last.at();
        }
        return Optional.ofNullable(begins.higherEntry(last.at()))
                .map(Map.Entry::getValue)
                .filter(Begin::waited)
                .filter(begin ->
                        series.stream().anyMatch(trigger -> trigger.id().equals(begin.triggerId())))
                .map(Begin::at)
                .orElse(last.at());
    }

    /** Counts distinct triggers. Reports without an id from different nodes within one burst count as one trigger. */
    private static long count(List<Unserved> series) {
        Set<String> ids = new HashSet<>();
        Set<String> nodesOfBurst = new HashSet<>();
        Instant burstEnd = Instant.MIN;
        long withoutId = 0;
        for (Unserved trigger : series) {
            if (trigger.id().isPresent()) {
                ids.add(trigger.id().get());
                continue;
            }
            if (trigger.at().isAfter(burstEnd) || nodesOfBurst.contains(trigger.node())) {
                withoutId++;
                burstEnd = trigger.at().plus(TriggerBurst.WINDOW);
                nodesOfBurst.clear();
            }
            nodesOfBurst.add(trigger.node());
        }
        return ids.size() + withoutId;
    }

    private static boolean isBriefWait(SkipPeriod period) {
        if (period.kind() != Kind.QUEUED || period.reason().equals(QueueReason.DEPLOYMENT.label())) {
            return false;
        }
        // Several queued triggers result in only one run, so even a short wait is listed if they span more than one
        // burst.
        Duration limit = period.triggers() > 1 ? TriggerBurst.WINDOW : LONG_WAIT;
        return Duration.between(period.from(), period.to()).compareTo(limit) < 0;
    }
}
