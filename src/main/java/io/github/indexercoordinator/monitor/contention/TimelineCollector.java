package io.github.indexercoordinator.monitor.contention;

import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.LockLost;
import io.github.indexercoordinator.event.CoordinatorEvent.LockRevoked;
import io.github.indexercoordinator.event.CoordinatorEvent.LockWon;
import io.github.indexercoordinator.event.CoordinatorEvent.PreviousRun;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.CoordinatorEvent.Skipped;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.monitor.contention.CountedSkips.HourlyCount;
import io.github.indexercoordinator.monitor.contention.CountedSkips.Pair;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Begin;
import io.github.indexercoordinator.monitor.contention.JobTimeline.End;
import io.github.indexercoordinator.monitor.contention.JobTimeline.Extent;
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

/**
 * Collects history events, newest first, and hourly skip counters into one {@link JobTimeline} per job. Ignores events
 * that are unreadable or outside the time range. Not thread-safe.
 */
final class TimelineCollector implements Consumer<JsonObject> {
    private static final int NEWEST_SKIPS = 10;
    private static final int NEWEST_RUNS = 20;
    /**
     * The budget, shared by all jobs, from which each job's limit on raw run events is derived. An event takes about 3
     * kB of memory.
     */
    private static final int MAX_TOTAL_RUNS = 4_000;

    /**
     * The budget, shared by all jobs, for skip counts by node, reason and holder. Further skips count only towards
     * their job's total.
     */
    private static final int MAX_TOTAL_PAIRS = 10_000;

    private static final int MIN_PAIRS = 20;

    /**
     * The maximum time between {@code since} and an event. Later events are ignored, because any Redis client can write
     * to the history, and extreme timestamps would overflow the calculations.
     */
    private static final Duration MAX_RANGE = Duration.ofDays(400);

    private final Instant since;
    private final Map<String, JobEvents> byJob;
    private final int newestRuns;
    private final int maxPairs;
    // Caches for interning values, because thousands of skips contain the same few names.
    private final Map<String, String> strings = new HashMap<>();
    private final Map<Optional<String>, Optional<String>> optionals = new HashMap<>();
    private final Map<RunOutcome, RunOutcome> outcomes = new HashMap<>();
    private final Set<String> deployments = new HashSet<>();
    private Instant oldestSkip = Instant.MAX;
    private int unusualDetails;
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
        private final List<HourlyCount> unusual = new ArrayList<>();

        /**
         * Corrects the start reason of a scheduled run. A busy node queues a schedule slot so that another node can run
         * it. That run has the reason "queued", although it did not wait.
         */
        private Begin corrected(Begin begin) {
            boolean onlyStored = begin.waited()
                    && scheduledRuns.contains(begin.runId())
                    && begin.triggerId().filter(queuedTriggers::contains).isEmpty();
            return onlyStored ? begin.asTriggered() : begin;
        }
    }

    @Override
    public void accept(JsonObject event) {
        // A deployment's events name only its first job, but it blocks all jobs, so its run id is kept for all of them.
        if (event.containsKey("scope")
                && RunKind.of(RunKind.sourceIn(event)) == RunKind.DEPLOYMENT
                && event.getValue("runId") instanceof String run) {
            deployments.add(run);
        }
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
        } else if (event instanceof LockRevoked) {
            keep(published.json(), job.newestRuns, 2 * newestRuns);
        } else if (event instanceof LockLost) {
            job.losses.add(new Loss(at, node));
        } else if (event instanceof Queued queued) {
            queued.triggerId().ifPresent(job.queuedTriggers::add);
            job.waits.add(
                    new Wait(at, node, queued.reason(), holdersRun(queued.holderOwner()), intern(queued.triggerId())));
        } else if (event instanceof Skipped skipped) {
            if (at.isBefore(oldestSkip)) {
                oldestSkip = at;
            }
            job.skips.add(skip(node, skipped));
            keep(published.json(), job.newestSkips, NEWEST_SKIPS);
        }
    }

    /** Adds an hour's counters. The sums omit an hour that starts before the period. */
    void count(SkipCounts counts) {
        keepUnusual(counts);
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

    private void keepUnusual(SkipCounts counts) {
        counts.totals().forEach((cause, count) -> {
            JobEvents job = byJob.get(cause.job());
            if (job != null && TrimmedSkips.REASONS.contains(cause.reason())) {
                job.unusual.add(new HourlyCount(counts.hour(), intern(cause.reason()), Optional.empty(), count));
            }
        });
        counts.details().forEach((detail, count) -> {
            JobEvents job = byJob.get(detail.cause().job());
            String reason = detail.cause().reason();
            if (job != null && TrimmedSkips.REASONS.contains(reason) && unusualDetails < MAX_TOTAL_PAIRS) {
                unusualDetails++;
                job.unusual.add(
                        new HourlyCount(counts.hour(), intern(reason), intern(Optional.of(detail.node())), count));
            }
        });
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
                holdersRun(skipped.holderOwner()),
                intern(skipped.triggerId()),
                skipped.intoRun(),
                skipped.source().equals(SchedulePoller.SOURCE));
    }

    private Optional<String> holdersRun(Optional<String> ownerToken) {
        return intern(
                ownerToken.map(owner -> OwnerToken.revoked(owner) ? OwnerToken.REVOKED : OwnerToken.runId(owner)));
    }

    private String intern(String text) {
        return strings.computeIfAbsent(text, same -> same);
    }

    private Optional<String> intern(Optional<String> text) {
        return optionals.computeIfAbsent(text, same -> same);
    }

    /**
     * The timelines by job name.
     *
     * @param runsSince the time from which no run event is missing, if there is one
     */
    Map<String, JobTimeline> build(Instant until, Optional<Instant> runsSince) {
        Extent extent = new Extent(runsSince, oldestSkip.isBefore(until) ? oldestSkip : until);
        Set<String> deploymentRuns = Set.copyOf(deployments);
        return byJob.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        entry -> timeline(entry.getKey(), entry.getValue(), until, deploymentRuns, extent)));
    }

    private JobTimeline timeline(
            String indexer, JobEvents job, Instant until, Set<String> deploymentRuns, Extent extent) {
        return new JobTimeline(
                indexer,
                since,
                until,
                inOrder(job.begins.stream().map(job::corrected).toList(), Begin::at),
                inOrder(job.ends, End::at),
                inOrder(job.losses, Loss::at),
                inOrder(job.waits, Wait::at),
                inOrder(job.skips, Skip::at),
                new CountedSkips(job.countedByHour, job.countedByReason, job.countedByNode, job.unusual),
                job.newestRuns,
                job.newestSkips,
                deploymentRuns,
                extent);
    }

    private static <T> List<T> inOrder(List<T> events, Function<T, Instant> at) {
        return events.stream().sorted(Comparator.comparing(at)).toList();
    }
}
