package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PreviousRun;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.contention.CountedSkips.Pair;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.End;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Loss;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Skip;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Wait;
import io.github.indexercoordinator.monitor.history.SkipCounts;
import io.github.indexercoordinator.trigger.SchedulePoller;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Groups events by job. Ignores events that are unreadable or outside the time range. Not thread-safe. */
final class TimelineCollector implements Consumer<JsonObject> {
    private static final int NEWEST_SKIPS = 10;
    private static final int NEWEST_RUNS = 20;
    /** The limit for all jobs together, because an event takes about 3 kB of memory. */
    private static final int MAX_TOTAL_RUNS = 4_000;

    /** For all jobs together. Further combinations of node, reason and holder count only towards their job's total. */
    private static final int MAX_TOTAL_PAIRS = 10_000;

    private static final int MIN_PAIRS = 20;

    /** Any client can write to the history, and extreme timestamps would overflow the calculations. */
    private static final Duration MAX_RANGE = Duration.ofDays(400);

    private final Instant since;
    private final Map<String, JobEvents> byJob;
    private final int newestRuns;
    private final int maxPairs;
    // Interned, because thousands of skips contain the same few names.
    private final Map<String, String> strings = new HashMap<>();
    private final Map<Optional<String>, Optional<String>> optionals = new HashMap<>();
    private final Map<RunOutcome, RunOutcome> outcomes = new HashMap<>();
    private long skipsWithoutJob;

    TimelineCollector(Collection<String> indexers, Instant since) {
        this.since = since;
        newestRuns = Math.min(NEWEST_RUNS, Math.max(5, MAX_TOTAL_RUNS / Math.max(1, indexers.size())));
        maxPairs = Math.max(MIN_PAIRS, MAX_TOTAL_PAIRS / Math.max(1, indexers.size()));
        byJob = indexers.stream().collect(Collectors.toMap(Function.identity(), indexer -> new JobEvents()));
    }

    private static final class JobEvents {
        private final List<Begin> begins = new ArrayList<>();
        private final List<End> ends = new ArrayList<>();
        private final List<Loss> losses = new ArrayList<>();
        private final List<Wait> waits = new ArrayList<>();
        private final List<Skip> skips = new ArrayList<>();
        private final List<JsonObject> newestRuns = new ArrayList<>();
        private final List<JsonObject> newestSkips = new ArrayList<>();
        private final Set<String> scheduledRuns = new HashSet<>();
        private final Set<String> queuedTriggers = new HashSet<>();
        private final Map<Instant, Long> countedByHour = new HashMap<>();
        private final Map<String, Long> countedByReason = new HashMap<>();
        private final Map<Pair, Long> countedByNode = new HashMap<>();

        /** A busy node stores a slot for the others, so its run has the reason "queued" without having waited. */
        private Begin corrected(Begin begin) {
            boolean onlyStored = begin.waited()
                    && scheduledRuns.contains(begin.runId())
                    && begin.triggerId().filter(queuedTriggers::contains).isEmpty();
            return onlyStored ? begin.asTriggered() : begin;
        }
    }

    @Override
    public void accept(JsonObject event) {
        JobEvents job = event.getValue("indexer") instanceof String indexer ? byJob.get(indexer) : null;
        if (job != null) {
            EventReader.read(event).ifPresent(published -> add(job, published));
        }
    }

    private void add(JobEvents job, PublishedEvent published) {
        CoordinatorEvent event = published.event();
        Instant at = event.at();
        if (at.isBefore(since) || at.isAfter(since.plus(MAX_RANGE))) {
            return;
        }
        String node = intern(published.node());
        if (event instanceof LockWon won) {
            if (won.run().kind().countsAsResult()) {
                job.begins.add(begin(node, won));
            }
            if (won.run().source().equals(SchedulePoller.SOURCE)) {
                job.scheduledRuns.add(won.run().runId());
            }
            keep(published.json(), job.newestRuns, 2 * newestRuns);
        } else if (event instanceof Released released) {
            if (released.run().kind().countsAsResult()) {
                job.ends.add(new End(
                        at,
                        released.run().runId(),
                        outcomes.computeIfAbsent(released.outcome(), same -> same),
                        released.duration()));
            }
            keep(published.json(), job.newestRuns, 2 * newestRuns);
        } else if (event instanceof LockLost) {
            job.losses.add(new Loss(at, node));
        } else if (event instanceof Queued queued) {
            queued.triggerId().ifPresent(job.queuedTriggers::add);
            job.waits.add(new Wait(at, node));
        } else if (event instanceof Skipped skipped) {
            job.skips.add(skip(node, skipped));
            keep(published.json(), job.newestSkips, NEWEST_SKIPS);
        }
    }

    /** Adds an hour's counters, unless the period includes only the end of that hour. */
    void count(SkipCounts counts) {
        if (counts.hour().isBefore(since)) {
            return;
        }
        skipsWithoutJob += counts.withoutJob();
        counts.totals().forEach((cause, count) -> {
            JobEvents job = byJob.get(cause.job());
            if (job != null) {
                job.countedByHour.merge(counts.hour(), count, Long::sum);
                job.countedByReason.merge(cause.reason(), count, Long::sum);
            }
        });
        counts.details().forEach(this::countDetail);
    }

    private void countDetail(SkipCounts.Detail detail, long count) {
        JobEvents job = byJob.get(detail.cause().job());
        if (job == null) {
            return;
        }
        Pair pair = Totals.pair(detail.node(), detail.cause().reason(), detail.holder());
        if (job.countedByNode.size() < maxPairs || job.countedByNode.containsKey(pair)) {
            job.countedByNode.merge(pair, count, Long::sum);
        }
    }

    long skipsWithoutJob() {
        return skipsWithoutJob;
    }

    private static void keep(JsonObject event, List<JsonObject> newest, int limit) {
        if (newest.size() < limit) {
            newest.add(event);
        }
    }

    private Begin begin(String node, LockWon won) {
        return new Begin(
                won.at(),
                node,
                intern(won.reason()),
                won.run().runId(),
                won.run().triggerId(),
                won.previous().flatMap(PreviousRun::node).map(this::intern),
                won.previous().map(PreviousRun::runId));
    }

    private Skip skip(String node, Skipped skipped) {
        return new Skip(
                skipped.at(),
                node,
                skipped.reason(),
                intern(skipped.holder()),
                intern(skipped.holderOwner()
                        .map(owner -> OwnerToken.revoked(owner) ? OwnerToken.REVOKED : OwnerToken.runId(owner))),
                intern(skipped.triggerId()),
                skipped.intoRun());
    }

    private String intern(String text) {
        return strings.computeIfAbsent(text, same -> same);
    }

    private Optional<String> intern(Optional<String> text) {
        return optionals.computeIfAbsent(text, same -> same);
    }

    /** The timelines by job name. */
    Map<String, JobTimeline> build(Instant until) {
        return byJob.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> timeline(entry.getKey(), entry.getValue(), until)));
    }

    private JobTimeline timeline(String indexer, JobEvents job, Instant until) {
        return new JobTimeline(
                indexer,
                since,
                until,
                inOrder(job.begins.stream().map(job::corrected).toList(), Begin::at),
                inOrder(job.ends, End::at),
                inOrder(job.losses, Loss::at),
                inOrder(job.waits, Wait::at),
                inOrder(job.skips, Skip::at),
                new CountedSkips(job.countedByHour, job.countedByReason, job.countedByNode),
                job.newestRuns,
                job.newestSkips);
    }

    private static <T> List<T> inOrder(List<T> events, Function<T, Instant> at) {
        return events.stream().sorted(Comparator.comparing(at)).toList();
    }
}
