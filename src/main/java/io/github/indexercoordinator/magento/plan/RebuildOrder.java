package io.github.indexercoordinator.magento.plan;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.StandardIndexers;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.PartialRuns;
import io.github.indexercoordinator.lock.RunInfo;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
import java.util.stream.Collectors;

/**
 * Keeps the rebuilds of an index and of its source apart if their jobs share no lock. {@code OverlapWatch.php} would
 * take each for a foreign one, and repeat the dependent's. One instance serves one poll, and is not thread-safe.
 *
 * <p>Jobs that need each other in both directions are left to overlap, because no order suits them, and only the repair
 * of the overlap corrects their indexes.
 */
public final class RebuildOrder {
    private final Shop shop;
    private final Map<String, IndexerState> states;
    private final RebuildWaits waits;
    private final IndexReaders readers;
    private final Map<String, Job> jobs = new LinkedHashMap<>();
    /** By job, the jobs whose work it needs, directly or not. */
    private final Map<String, Set<String>> needs = new HashMap<>();
    /** The jobs that have been chosen so far, and go before the remaining ones. */
    private final List<Job> ahead = new ArrayList<>();

    private final Map<String, String> waiting = new LinkedHashMap<>();

    /**
     * How the shop's jobs relate to its indexes.
     *
     * @param related the indexes that a run of a job rebuilds if they are invalid
     * @param builds what Magento builds when it is to build an indexer
     * @param followers the extensions' indexers that are rebuilt after the catalog, in Magento's order
     */
    public record Shop(
            Function<String, Set<String>> related, Function<String, List<String>> builds, List<String> followers) {
        public static Shop of(ShopJobs jobs) {
            return new Shop(jobs::related, jobs.configuration()::reindexes, jobs.catalogFollowers());
        }
    }

    /** @param work the indexes that its current or next run rebuilds */
    private record Job(IndexerSettings settings, LockStatus lock, Set<String> work) {
        String id() {
            return settings.id();
        }

        boolean isPaused() {
            return lock.remainingPause().isPresent();
        }

        boolean sharesLockWith(Job other) {
            return !Collections.disjoint(settings.lockNames(), other.settings.lockNames());
        }
    }

    /** @param locks the own lock of each job that rebuilds indexes */
    public RebuildOrder(
            Shop shop, Map<IndexerSettings, LockStatus> locks, Map<String, IndexerState> states, RebuildWaits waits) {
        this.shop = shop;
        this.states = states;
        this.waits = waits;
        readers = new IndexReaders(shop.builds());
        locks.forEach((job, lock) -> jobs.put(job.id(), new Job(job, lock, workOf(job.id(), lock))));
        findNeeds();
    }

    private Set<String> workOf(String job, LockStatus lock) {
        Optional<RunInfo> run = currentRun(lock);
        Set<String> work = new HashSet<>();
        for (String index : shop.related().apply(job)) {
            IndexerState state = states.getOrDefault(index, IndexerState.UNKNOWN);
            // Magento marks an index valid before the run has checked it for overlaps.
            if (state.invalid() || state.working() || (run.isPresent() && hasChangedDuring(run.get(), state))) {
                work.add(index);
            }
        }
        if (run.isPresent()
                && !PartialRuns.rebuildsOnlyInvalid(lock.ledger(), run.get().origin())) {
            work.addAll(shop.builds().apply(job));
        }
        return work;
    }

    private static Optional<RunInfo> currentRun(LockStatus lock) {
        return lock.currentRun().filter(run -> run.kind() == RunKind.JOB);
    }

    private static boolean hasChangedDuring(RunInfo run, IndexerState state) {
        return state.changedAt().filter(at -> !at.isBefore(startOf(run))).isPresent();
    }

    /** In whole seconds, like Magento's times. */
    private static Instant startOf(RunInfo run) {
        return Instant.ofEpochMilli(run.startedAtMillis()).truncatedTo(ChronoUnit.SECONDS);
    }

    private void findNeeds() {
        jobs.keySet().forEach(job -> needs.put(job, new HashSet<>()));
        for (Job source : jobs.values()) {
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

    private List<Job> sourcesOf(String job) {
        return jobs.values().stream().filter(other -> precedes(other.id(), job)).toList();
    }

    /** Sorts jobs so that each comes after its sources, and the catalog's followers come last. */
    public Comparator<String> sourcesFirst() {
        return followersLast().thenComparing(job -> sourcesOf(job).size());
    }

    /** The same, except that a job takes turns with sources that keep failing, or keep being invalidated. */
    public Comparator<String> takingTurns() {
        return followersLast().thenComparing(job -> !isOverdue(job)).thenComparing(sourcesFirst());
    }

    private Comparator<String> followersLast() {
        return Comparator.comparing(shop.followers()::indexOf);
    }

    /** Uses only the shared state, so that all nodes agree on whose turn it is. */
    private boolean isOverdue(String id) {
        List<Job> sources = sourcesOf(id);
        Job job = jobs.get(id);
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

    private Instant latestStartInGroupOf(Job job) {
        return jobs.values().stream()
                .filter(job::sharesLockWith)
                .map(member -> member.lock().ledger().last().info())
                .filter(run -> run.kind() == RunKind.JOB)
                .map(RebuildOrder::startOf)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    /** Lets the jobs with a queued trigger go before all others, because they can start at any moment. */
    public void expectQueuedRuns() {
        jobs.values().stream()
                .filter(job -> job.lock().queuedTrigger().isPresent())
                .filter(job -> !job.isPaused())
                .forEach(ahead::add);
    }

    /**
     * Decides on a job that is due. Call this in the order of one of the comparators, because the job then goes before
     * those that follow, unless it is paused.
     *
     * @param period names the current period, such as a minute. A job waits only a few of them for a run to start.
     * @return whether the job may be triggered now
     */
    @CanIgnoreReturnValue
    public boolean admit(String id, String period) {
        Job job = jobs.get(id);
        if (job == null || job.isPaused()) {
            return true;
        }
        Optional<Job> obstacle = runningObstacleTo(id).or(() -> expectedObstacleTo(id, period));
        obstacle.ifPresent(other -> waiting.put(id, other.id()));
        ahead.add(job);
        return obstacle.isEmpty();
    }

    private Optional<Job> runningObstacleTo(String id) {
        for (Job other : jobs.values()) {
            if (currentRun(other.lock()).isPresent() && mustStayApart(id, other.id())) {
                String run = other.lock().holder().map(Holder::ownerToken).orElseThrow();
                if (waits.tryToExtend(id, run)) {
                    return Optional.of(other);
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Job> expectedObstacleTo(String id, String period) {
        Optional<Job> expected =
                ahead.stream().filter(other -> mustStayApart(id, other.id())).findFirst();
        if (expected.isPresent() && waits.tryToExtend(id, period)) {
            return expected;
        }
        return Optional.empty();
    }

    private boolean mustStayApart(String job, String other) {
        return precedes(job, other) || precedes(other, job);
    }

    /** Whether the job has had to wait for a run that is in progress, or that has ended after this time. */
    public boolean wasHeldBack(String id, Instant since) {
        Job job = jobs.get(id);
        if (job == null || !job.settings().policy().enabled() || job.isPaused()) {
            return false;
        }
        return jobs.values().stream()
                .filter(other -> !other.id().equals(id))
                .anyMatch(other -> mustWaitFor(job, recentWorkOf(other, since)));
    }

    private Set<String> recentWorkOf(Job job, Instant since) {
        if (currentRun(job.lock()).isPresent()) {
            return job.work();
        }
        RunInfo last = job.lock().ledger().last().info();
        if (last.kind() != RunKind.JOB || last.endedAtMillis() <= since.toEpochMilli()) {
            return Set.of();
        }
        return shop.related().apply(job.id()).stream()
                .filter(index -> hasChangedDuring(last, states.getOrDefault(index, IndexerState.UNKNOWN)))
                .collect(Collectors.toSet());
    }

    private boolean mustWaitFor(Job job, Set<String> otherWork) {
        if (shop.followers().contains(job.id()) && !Collections.disjoint(otherWork, StandardIndexers.CATALOG)) {
            return true;
        }
        return !Collections.disjoint(readers.of(otherWork), job.work())
                || !Collections.disjoint(readers.of(job.work()), otherWork);
    }

    /** Ends the poll. Returns, by job that was not admitted, the job for which it waits. */
    @CanIgnoreReturnValue
    public Map<String, String> finish() {
        waits.endAllExcept(waiting.keySet());
        return waiting;
    }
}
