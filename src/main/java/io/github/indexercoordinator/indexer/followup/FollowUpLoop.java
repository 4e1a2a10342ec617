package io.github.indexercoordinator.indexer.followup;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexSources;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.DisabledMark;
import io.github.indexercoordinator.lock.LockOperations;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.store.LedgerCache;
import io.github.indexercoordinator.store.LedgerCache.Entry;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import io.github.indexercoordinator.trigger.Trigger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the ledgers of jobs that have <em>follow-ups</em> (retries, catch-ups or dependent runs), and sends the
 * triggers that are due. Events only make a check happen earlier, and a trigger that was not accepted is sent again. A
 * check also updates the job's {@link CatchUpBaseline} and {@link DisabledMark}. Used from one context.
 *
 * <p>All jobs that are due for a check are read together. A check always refreshes the {@link LedgerCache}, because the
 * age of a cached entry would add to the delay of a follow-up.
 */
public final class FollowUpLoop {
    private static final Logger LOG = LoggerFactory.getLogger(FollowUpLoop.class);

    private final NodeProfile node;
    private final LedgerCache ledgers;
    private final LockOperations locks;
    private final Consumer<Trigger> triggers;
    private final Timers timers;
    private final InstantSource wallClock;
    private final Map<String, WatchedJob> jobs = new LinkedHashMap<>();
    private final Set<String> due = new LinkedHashSet<>();
    /** The jobs that the next poll checks. */
    private final Set<String> polled = new LinkedHashSet<>();

    private final Map<String, Timers.Timer> retryTimers = new HashMap<>();
    private final RepeatingTimer pollTimer;

    /** The jobs that can change Magento's indexes. */
    private Set<String> indexJobs = Set.of();

    private boolean checking;
    private boolean stopped;

    /**
     * A job and the settings that determine its follow-ups.
     *
     * @param polled whether the job is checked at every poll. This stays true if a reload removes its follow-ups,
     *     because a run that started before the reload can still store a retry.
     */
    private record WatchedJob(
            JobPolicy policy,
            boolean eligible,
            List<String> upstreamJobs,
            List<String> indexes,
            Optional<CatchUpRule> catchUp,
            boolean polled) {}

    public FollowUpLoop(
            NodeProfile node,
            LedgerCache ledgers,
            LockOperations locks,
            Consumer<Trigger> triggers,
            Timers timers,
            InstantSource wallClock,
            Duration pollInterval) {
        this.node = node;
        this.ledgers = ledgers;
        this.locks = locks;
        this.triggers = triggers;
        this.timers = timers;
        this.wallClock = wallClock;
        pollTimer = RepeatingTimer.of(timers, "the poll for follow-ups", () -> pollInterval, this::poll);
    }

    /**
     * Replaces the set of watched jobs. Each old and new job is checked once, because its ledger may hold state from an
     * earlier configuration.
     */
    public void watch(Configuration configuration) {
        indexJobs = IndexSources.of(configuration).jobs();
        watch(configuration.indexers().values());
    }

    /** Like {@link #watch(Configuration)}, for jobs that have no {@code index:NAME} in {@code after}. */
    public void watch(Collection<IndexerSettings> current) {
        Map<String, WatchedJob> previous = new LinkedHashMap<>(jobs);
        jobs.clear();
        for (IndexerSettings settings : current) {
            JobPolicy policy = settings.policy();
            Optional<CatchUpRule> catchUp = CatchUpRule.of(settings);
            WatchedJob before = previous.get(settings.id());
            boolean hasFollowUps = catchUp.isPresent()
                    || !policy.retries().isEmpty()
                    || !policy.after().isEmpty();
            jobs.put(
                    settings.id(),
                    new WatchedJob(
                            policy,
                            policy.enabled() && node.mayRun(settings),
                            IndexSources.jobsBefore(settings),
                            IndexSources.indexesBefore(settings),
                            catchUp,
                            hasFollowUps || (before != null && before.polled())));
        }
        due.addAll(jobs.keySet());
        due.addAll(previous.keySet());
        checkDueJobs();
    }

    /** Checks the jobs for which a finished run may have made a follow-up due. */
    public void onReleased(Released run) {
        // A run that changes no index can still purge the page cache for the updates of earlier runs, which makes their
        // dependent jobs due. The event's list of changed indexes is therefore not used here.
        boolean mayHaveIndexed = indexJobs.contains(run.indexerId())
                && TriggerOrigin.of(run.run().source()) != TriggerOrigin.CHANGELOG;
        jobs.forEach((id, job) -> {
            boolean retried = run.retryIn().isPresent() && id.equals(run.indexerId());
            boolean indexed = mayHaveIndexed && !job.indexes().isEmpty();
            if (retried || indexed || (run.succeeded() && job.policy().after().contains(run.indexerId()))) {
                due.add(id);
            }
        });
        checkDueJobs();
    }

    /** Sends no more triggers and leaves the stored state as it is. */
    public void stop() {
        stopped = true;
        pollTimer.cancel();
        retryTimers.values().forEach(Timers.Timer::cancel);
    }

    private void checkDueJobs() {
        if (stopped || checking || due.isEmpty()) {
            return;
        }
        List<String> ids = List.copyOf(due);
        due.clear();
        checking = true;
        Future.succeededFuture()
                .compose(now -> ledgers.refresh(withUpstreamJobs(ids)))
                .compose(entries -> checkAll(ids, entries))
                .onComplete(checked -> {
                    if (checked.failed()) {
                        LOG.error("could not check the follow-ups; will retry", checked.cause());
                        ids.forEach(this::includeInNextPoll);
                    }
                    // A timer keeps the stack flat when a store answers synchronously.
                    timers.after(Duration.ZERO, () -> {
                        checking = false;
                        checkDueJobs();
                    });
                });
    }

    private Set<String> withUpstreamJobs(List<String> ids) {
        Set<String> names = new LinkedHashSet<>(ids);
        ids.stream().map(jobs::get).filter(Objects::nonNull).forEach(job -> {
            names.addAll(job.upstreamJobs());
            names.addAll(indexJobsOf(job));
        });
        return names;
    }

    private Set<String> indexJobsOf(WatchedJob job) {
        return job.indexes().isEmpty() ? Set.of() : indexJobs;
    }

    /**
     * Checks these jobs. All triggers are sent first. The ledger fields are then written for one job at a time, to
     * bound the load on the stores.
     */
    private Future<?> checkAll(List<String> ids, Map<String, Entry> entries) {
        Instant now = wallClock.instant();
        List<LockStatus> statuses = new ArrayList<>();
        for (String id : ids) {
            AsyncResult<LockStatus> read = requireNonNull(entries.get(id)).status();
            if (read.succeeded()) {
                statuses.add(read.result());
                check(read.result(), entries, now);
            } else {
                checkFailed(id, read.cause());
            }
        }
        Future<?> stored = Future.succeededFuture();
        for (LockStatus status : statuses) {
            stored = stored.compose(previous -> storeBaseline(status, now)
                    .compose(written -> storeDisabledMark(status))
                    .onFailure(cause -> checkFailed(status.name(), cause))
                    .otherwiseEmpty());
        }
        return stored;
    }

    private void check(LockStatus status, Map<String, Entry> entries, Instant now) {
        String id = status.name();
        Optional.ofNullable(retryTimers.remove(id)).ifPresent(Timers.Timer::cancel);
        WatchedJob job = jobs.get(id);
        if (job == null || stopped) {
            return;
        }
        Optional<RetryRule.Planned> retry = RetryRule.next(status, node.name());
        // A job that is or was disabled stays polled, because a store can lose its DisabledMark, and a node with an
        // outdated configuration can overwrite the mark.
        boolean marked = !job.policy().enabled()
                || status.ledger().get(DisabledMark.FIELD).isPresent();
        if (job.polled() || retry.isPresent() || marked) {
            includeInNextPoll(id);
        }
        retry.map(RetryRule.Planned::dueIn)
                .filter(dueIn -> !dueIn.isZero())
                .ifPresent(dueIn -> retryTimers.put(id, timers.after(dueIn, () -> checkSoon(List.of(id)))));
        if (job.eligible() && status.remainingPause().isEmpty()) {
            retry.filter(planned -> planned.dueIn().isZero())
                    .map(RetryRule.Planned::trigger)
                    .ifPresent(triggers);
            job.catchUp().flatMap(rule -> rule.due(status, now)).ifPresent(triggers);
            statuses(job.upstreamJobs(), entries)
                    .forEach(upstream -> AfterRule.due(status, upstream).ifPresent(triggers));
            statuses(indexJobsOf(job), entries)
                    .forEach(upstream -> AfterRule.dueForIndexes(status, upstream, job.indexes())
                            .ifPresent(triggers));
        }
    }

    /**
     * Returns the statuses that were read successfully. A job has no entry if a reload added it during the read; that
     * reload causes another check.
     */
    private static Stream<LockStatus> statuses(Collection<String> ids, Map<String, Entry> entries) {
        return ids.stream()
                .map(entries::get)
                .filter(entry -> entry != null && entry.status().succeeded())
                .map(entry -> entry.status().result());
    }

    private void checkFailed(String id, Throwable cause) {
        LOG.debug("could not check the follow-ups of {}; will retry", id, cause);
        includeInNextPoll(id);
    }

    /** Adds a job to the next poll. One timer serves all jobs, so that their ledgers are read in the same batch. */
    private void includeInNextPoll(String id) {
        polled.add(id);
        if (!pollTimer.isActive() && !stopped) {
            pollTimer.start();
        }
    }

    /** Checks the polled jobs. Each check decides whether its job is polled again. */
    private void poll() {
        due.addAll(polled);
        polled.clear();
        checkDueJobs();
        if (polled.isEmpty()) {
            pollTimer.cancel();
        }
    }

    private void checkSoon(List<String> ids) {
        due.addAll(ids);
        checkDueJobs();
    }

    private Future<?> storeBaseline(LockStatus status, Instant now) {
        CatchUpBaseline baseline = Optional.ofNullable(jobs.get(status.name()))
                .flatMap(WatchedJob::catchUp)
                .map(rule -> rule.baseline(status.ledger(), now))
                .orElse(CatchUpBaseline.OFF);
        return stopped || baseline.equals(CatchUpBaseline.in(status.ledger()))
                ? Future.succeededFuture()
                : locks.set(status.name(), CatchUpBaseline.FIELD, baseline);
    }

    private Future<?> storeDisabledMark(LockStatus status) {
        WatchedJob job = jobs.get(status.name());
        if (job == null || stopped) {
            return Future.succeededFuture();
        }
        boolean disabled = !job.policy().enabled();
        return disabled == DisabledMark.isSet(status.ledger())
                ? Future.succeededFuture()
                : locks.set(status.name(), DisabledMark.FIELD, disabled);
    }
}
