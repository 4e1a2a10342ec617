package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.StandardIndexers;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.IndexerStates;
import io.github.indexercoordinator.magento.plan.RebuildOrder;
import io.github.indexercoordinator.magento.plan.RebuildWaits;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StaleMarkRule;
import io.github.indexercoordinator.trigger.Trigger;
import io.github.indexercoordinator.trigger.TriggerSlot;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Triggers the jobs of invalid indexes, in place of Magento's cron. Every node polls, and all use the same trigger id
 * within a minute. One run rebuilds all invalid indexes in its groups, so only the first job of each group is
 * triggered, and none while the group's lock is held. Groups whose indexes read each other follow the
 * {@link RebuildOrder}.
 */
final class InvalidWatch {
    private static final TriggerSlot SLOT = new TriggerSlot(Duration.ofMinutes(1));

    private final List<IndexerSettings> indexers;
    private final IndexerStates states;
    private final RebuildOrder.Shop shop;
    private final RebuildWaits waits;
    private final Function<String, Future<LockStatus>> locks;
    private final Function<Trigger, Future<JsonObject>> triggers;
    private final InstantSource wallClock;

    /**
     * Creates a watch for each given job that is enabled and rebuilds a Magento indexer.
     *
     * @param waits the same instance for each poll
     * @param locks reads a lock's status by name
     * @param triggers submits a trigger, and returns the decision
     */
    InvalidWatch(
            Collection<IndexerSettings> indexers,
            RebuildOrder.Shop shop,
            IndexerStates states,
            RebuildWaits waits,
            Function<String, Future<LockStatus>> locks,
            Function<Trigger, Future<JsonObject>> triggers,
            InstantSource wallClock) {
        this.indexers = indexers.stream()
                .filter(ShopJobs::rebuildsItsIndexer)
                .filter(job -> job.policy().enabled())
                .toList();
        this.shop = shop;
        this.states = states;
        this.waits = waits;
        this.locks = locks;
        this.triggers = triggers;
        this.wallClock = wallClock;
    }

    Future<?> poll() {
        Set<String> ids = new HashSet<>();
        indexers.forEach(indexer -> ids.add(indexer.id()));
        return states.of(ids).compose(known -> known.map(this::poll).orElseGet(Future::succeededFuture));
    }

    private Future<Void> poll(Map<String, IndexerState> known) {
        // Reads all locks first, so that the jobs that this poll triggers do not affect the result.
        Map<String, Future<LockStatus>> reads = new HashMap<>();
        indexers.forEach(job -> job.lockNames().forEach(name -> reads.computeIfAbsent(name, locks)));
        return Future.all(List.copyOf(reads.values())).compose(all -> {
            Map<String, LockStatus> read = new HashMap<>();
            reads.forEach((name, lock) -> read.put(name, lock.result()));
            Map<IndexerSettings, LockStatus> own = new LinkedHashMap<>();
            indexers.forEach(job -> own.put(job, read.get(job.id())));
            RebuildOrder order = new RebuildOrder(shop, own, known, waits);
            order.endNeedlessWaits();
            order.expectQueuedRuns();
            Map<String, IndexerState> invalidOrWorking = new HashMap<>(known);
            invalidOrWorking.values().removeIf(state -> !state.invalid() && !state.working());
            Poll poll = new Poll(invalidOrWorking, read, order, new HashSet<>());
            Future<Void> done = Future.succeededFuture();
            for (IndexerSettings job : indexers.stream()
                    .sorted(Comparator.comparing(IndexerSettings::id, order.takingTurns()))
                    .toList()) {
                done = done.compose(previous -> consider(job, poll));
            }
            return done;
        });
    }

    /**
     * The state of one poll.
     *
     * @param busy the locks of jobs that are running, have been triggered, or wait for their turn
     */
    private record Poll(
            Map<String, IndexerState> invalidOrWorking,
            Map<String, LockStatus> locks,
            RebuildOrder order,
            Set<String> busy) {
        LockStatus lock(String name) {
            return Objects.requireNonNull(locks.get(name));
        }
    }

    private Future<Void> consider(IndexerSettings indexer, Poll poll) {
        boolean isFollower = shop.followers().contains(indexer.id());
        if (isFollower) {
            poll.busy().remove(IndexerSettings.lockName(StandardIndexers.CATALOG_GROUP));
        }
        if (!Collections.disjoint(poll.busy(), indexer.lockNames())) {
            return Future.succeededFuture();
        }
        return triggerIfDue(indexer, poll).compose(isBusy -> {
            if (isBusy) {
                poll.busy().addAll(indexer.lockNames());
                if (!isFollower && holdsBackFollowers(indexer, poll.lock(indexer.id()))) {
                    poll.busy().addAll(shop.followers());
                }
            }
            return Future.succeededFuture();
        });
    }

    /**
     * Whether the catalog's followers must not be triggered while this job is busy. They normally queue for the lock of
     * the catalog's group, which does not cover a catalog index outside that group. They are also held back if a job of
     * the group is failing, because each of them would repeat the failing rebuild.
     */
    private static boolean holdsBackFollowers(IndexerSettings job, LockStatus lock) {
        return job.groups().contains(StandardIndexers.CATALOG_GROUP)
                ? lock.ledger().last().info().failures().times() > 0
                : StandardIndexers.CATALOG.contains(job.id());
    }

    /** Triggers the job if it is due. Returns whether its locks count as busy for the rest of this poll. */
    private Future<Boolean> triggerIfDue(IndexerSettings indexer, Poll poll) {
        if (indexer.lockNames().stream()
                .anyMatch(name -> poll.lock(name).holder().isPresent())) {
            return Future.succeededFuture(true);
        }
        RunInfo last = poll.lock(indexer.id()).ledger().last().info();
        Future<Boolean> due = last.outcome().deferred()
                ? isDueAfterDeferral(indexer.id(), poll.invalidOrWorking(), last)
                : Future.succeededFuture(needed(indexer.id(), poll.invalidOrWorking(), last));
        return due.compose(isDue -> isDue ? triggerInTurn(indexer, poll.order()) : Future.succeededFuture(false));
    }

    /**
     * Whether a job whose last run was deferred is due. The job is due once the application locks are free, even if its
     * index is valid by then, because its dependent jobs and its ping still need a result. While the locks are held,
     * the job runs only to record a new invalidation. The exception is a deferred takeover, which must remain the job's
     * last run for {@link LockProblems}.
     */
    private Future<Boolean> isDueAfterDeferral(
            String indexer, Map<String, IndexerState> invalidOrWorking, RunInfo deferred) {
        IndexerState state = invalidOrWorking.getOrDefault(indexer, IndexerState.UNKNOWN);
        Instant ended = Instant.ofEpochMilli(deferred.endedAtMillis());
        boolean isNew =
                state.invalid() && state.changedAt().filter(ended::isBefore).isPresent();
        if (isNew && deferred.reason() != RunInfo.Reason.TAKEOVER) {
            return Future.succeededFuture(true);
        }
        return states.heldLocks()
                .map(held -> held.among(shop.related().apply(indexer)).isEmpty());
    }

    private Future<Boolean> triggerInTurn(IndexerSettings indexer, RebuildOrder order) {
        String minute = SLOT.id(wallClock.instant());
        if (order.enqueue(indexer.id(), minute).isPresent()) {
            return Future.succeededFuture(true);
        }
        Trigger trigger = Trigger.from(TriggerOrigin.REINDEX_REQUIRED, indexer.id(), minute);
        return triggers.apply(trigger).map(decision -> !"paused".equals(decision.getString("reason")));
    }

    /**
     * Whether the index is invalid, or the job's last run did not succeed and may have left a related index marked as
     * working.
     */
    private boolean needed(String indexer, Map<String, IndexerState> invalidOrWorking, RunInfo last) {
        StaleMarkRule rule = new StaleMarkRule(false, last);
        return Optional.ofNullable(invalidOrWorking.get(indexer))
                        .filter(IndexerState::invalid)
                        .isPresent()
                || shop.related().apply(indexer).stream()
                        .flatMap(id -> Optional.ofNullable(invalidOrWorking.get(id)).stream())
                        .anyMatch(rule::isStale);
    }
}
