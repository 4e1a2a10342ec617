package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.StandardIndexers;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Prevents the rebuilds of an index and of its source from overlapping if their jobs share no lock. Otherwise,
 * {@code OverlapWatch.php} would treat each as a rebuild by another process, and rebuild the dependent index again. One
 * instance serves one poll, and is not thread-safe.
 *
 * <p>Jobs that depend on each other in both directions are allowed to overlap. No order is right for them, and only the
 * repair after an overlap corrects their indexes.
 */
public final class RebuildOrder {
    private final Shop shop;
    private final Map<String, IndexerState> states;
    private final RebuildWaits waits;
    private final IndexReaders readers;
    private final Map<String, RebuildJob> jobs = new LinkedHashMap<>();
    /** Maps each job to the jobs that rebuild its direct or indirect sources. */
    private final Map<String, Set<String>> needs = new HashMap<>();
    /** The jobs that are already placed in the order, ahead of all remaining jobs. */
    private final List<RebuildJob> ahead = new ArrayList<>();

    /**
     * How the shop's jobs relate to its indexes.
     *
     * @param related the indexes that a run of a job rebuilds if they are invalid
     * @param builds the indexers that Magento rebuilds in a reindex of the given indexer
     * @param followers the extensions' indexers that are rebuilt after the catalog, in Magento's order
     */
    public record Shop(
            Function<String, Set<String>> related, Function<String, List<String>> builds, List<String> followers) {
        public static Shop of(ShopJobs jobs) {
            return new Shop(jobs::related, jobs.configuration()::reindexes, jobs.catalogFollowers());
        }
    }

    /**
     * Creates the order for one poll.
     *
     * @param locks the status of each rebuild job's own lock
     */
    public RebuildOrder(
            Shop shop, Map<IndexerSettings, LockStatus> locks, Map<String, IndexerState> states, RebuildWaits waits) {
        this.shop = shop;
        this.states = states;
        this.waits = waits;
        readers = new IndexReaders(shop.builds());
        locks.forEach((job, lock) -> jobs.put(job.id(), RebuildJob.of(job, lock, shop, states)));
        findNeeds();
    }

    private void findNeeds() {
        jobs.keySet().forEach(job -> needs.put(job, new HashSet<>()));
        for (RebuildJob source : jobs.values()) {
            Set<String> affected = readers.of(source.work());
            jobs.values().stream()
                    .filter(job -> !job.sharesLockWith(source) && !Collections.disjoint(job.work(), affected))
                    .forEach(job -> needsOf(job.id()).add(source.id()));
        }
        for (String intermediate : jobs.keySet()) {
            needs.values().stream()
                    .filter(needed -> needed.contains(intermediate))
                    .forEach(needed -> needed.addAll(needsOf(intermediate)));
        }
    }

    private Set<String> needsOf(String job) {
        return needs.getOrDefault(job, Set.of());
    }

    private boolean precedes(String source, String dependent) {
        return needsOf(dependent).contains(source) && !needsOf(source).contains(dependent);
    }

    private List<RebuildJob> sourcesOf(String job) {
        return jobs.values().stream().filter(other -> precedes(other.id(), job)).toList();
    }

    /** Sorts jobs so that each comes after its sources, and the catalog's followers come last. */
    public Comparator<String> sourcesFirst() {
        return followersLast().thenComparing(job -> sourcesOf(job).size());
    }

    /**
     * Like {@link #sourcesFirst}, except that a job takes turns with sources that keep failing or keep being
     * invalidated.
     */
    public Comparator<String> takingTurns() {
        return followersLast().thenComparing(job -> !isOverdue(job)).thenComparing(sourcesFirst());
    }

    private Comparator<String> followersLast() {
        return Comparator.comparing(shop.followers()::indexOf);
    }

    /**
     * Whether all of the job's sources have had a turn since it began to wait. Uses only shared state, so that all
     * nodes agree on whose turn it is.
     */
    private boolean isOverdue(String id) {
        List<RebuildJob> sources = sourcesOf(id);
        RebuildJob job = jobs.get(id);
        if (job == null || sources.isEmpty()) {
            return false;
        }
        Instant invalidSince = job.work().stream()
                .flatMap(index -> states.getOrDefault(index, IndexerState.UNKNOWN).changedAt().stream())
                .min(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        Instant waitingSince = Collections.max(List.of(invalidSince, latestStartInGroupOf(job)));
        return sources.stream().allMatch(source -> latestStartInGroupOf(source).isAfter(waitingSince));
    }

    private Instant latestStartInGroupOf(RebuildJob job) {
        return jobs.values().stream()
                .filter(job::sharesLockWith)
                .map(RebuildJob::lastStart)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /**
     * Places the jobs with a queued trigger before all others, because they can start at any moment. Ignores paused and
     * disabled jobs.
     */
    public void expectQueuedRuns() {
        jobs.values().stream()
                .filter(job -> job.lock().queuedTrigger().isPresent() && !job.isPausedOrDisabled())
                .forEach(ahead::add);
    }

    /** Ends the waits of the jobs that have nothing left to rebuild, for example because another node has run them. */
    public void endNeedlessWaits() {
        jobs.values().stream().filter(job -> job.work().isEmpty()).forEach(job -> waits.end(job.id()));
    }

    /**
     * Places a due job in the order. Call this in the order of {@link #sourcesFirst} or {@link #takingTurns}, because
     * the job goes before those of later calls, unless it is paused or disabled.
     *
     * @param period identifies the current period, such as a minute. A job waits only a few periods for another job's
     *     run to start.
     * @return the job for which it must wait; empty if it may be triggered now
     */
    public Optional<String> enqueue(String id, String period) {
        RebuildJob job = jobs.get(id);
        if (job == null || job.isPausedOrDisabled()) {
            return Optional.empty();
        }
        ahead.add(job);
        for (RebuildJob other : jobs.values()) {
            if (other.isRunning() && mustStayApart(job, other)) {
                String run = other.lock().holder().map(Holder::ownerToken).orElseThrow();
                if (waits.tryToExtend(id, run)) {
                    return Optional.of(other.id());
                }
            }
        }
        for (RebuildJob other : ahead) {
            if (mustStayApart(job, other) && waits.tryToExtend(id, period)) {
                return Optional.of(other.id());
            }
        }
        waits.end(id);
        return Optional.empty();
    }

    private boolean mustStayApart(RebuildJob job, RebuildJob other) {
        return precedes(job.id(), other.id()) || precedes(other.id(), job.id());
    }

    /** Whether the job may have had to wait for a run that is in progress, or that ended after this time. */
    public boolean wasHeldBack(String id, Instant since) {
        RebuildJob job = jobs.get(id);
        if (job == null || job.isPausedOrDisabled()) {
            return false;
        }
        return jobs.values().stream()
                .filter(other -> !other.id().equals(id))
                .anyMatch(other -> mustWaitFor(job, other.workSince(since)));
    }

    private boolean mustWaitFor(RebuildJob job, Set<String> otherWork) {
        if (shop.followers().contains(job.id()) && !Collections.disjoint(otherWork, StandardIndexers.CATALOG)) {
            return true;
        }
        return !Collections.disjoint(readers.of(otherWork), job.work())
                || !Collections.disjoint(readers.of(job.work()), otherWork);
    }
}
