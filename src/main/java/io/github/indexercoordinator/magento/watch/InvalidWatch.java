package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.StandardIndexers;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.IndexerStates;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Asks for the reindex of what Magento says needs one, in place of its cron. Every node looks, under the same id in the same minute. One
 * run reindexes all that is invalid in its groups, so of each group only the first is asked for, and none while somebody works there.
 */
final class InvalidWatch {
    private static final TriggerSlot SLOT = new TriggerSlot(Duration.ofMinutes(1));

    private final List<IndexerSettings> indexers;
    private final List<String> followers;
    private final IndexerStates states;
    private final Function<String, Set<String>> related;
    private final Function<String, Future<LockStatus>> locks;
    private final Function<Trigger, Future<JsonObject>> asked;
    private final InstantSource wallClock;

    /**
     * A watch over those of these entries that are indexers of Magento's.
     *
     * @param followers those that a run of the catalog does not rebuild, and that queue behind it instead
     * @param related the indexers that are built with one, or are excluded from running beside it
     * @param locks how a lock stands, by its name
     * @param asked takes a trigger, and says what is decided on it
     */
    InvalidWatch(
            Collection<IndexerSettings> indexers,
            List<String> followers,
            IndexerStates states,
            Function<String, Set<String>> related,
            Function<String, Future<LockStatus>> locks,
            Function<Trigger, Future<JsonObject>> asked,
            InstantSource wallClock) {
        this.indexers = indexers.stream()
                .filter(ShopJobs::rebuildsItsIndexer)
                .filter(job -> job.policy().enabled())
                .sorted(Comparator.comparing(job -> followers.indexOf(job.id())))
                .toList();
        this.followers = followers;
        this.states = states;
        this.related = related;
        this.locks = locks;
        this.asked = asked;
        this.wallClock = wallClock;
    }

    Future<?> look() {
        Set<String> ids = new HashSet<>();
        indexers.forEach(indexer -> ids.add(indexer.id()));
        return states.of(ids).compose(known -> {
            Map<String, IndexerState> wrong = new HashMap<>(known.orElse(Map.of()));
            wrong.values().removeIf(state -> !state.invalid() && !state.working());
            return known.isEmpty() ? Future.succeededFuture() : ask(0, wrong, new HashSet<>(), new HashMap<>());
        });
    }

    /**
     * @param busy groups in which there is somebody at work, or soon will be
     * @param read the locks as they were before this poll triggered a job that needs them
     */
    private Future<?> ask(
            int index, Map<String, IndexerState> wrong, Set<String> busy, Map<String, Future<LockStatus>> read) {
        if (index == indexers.size()) {
            return Future.succeededFuture();
        }
        IndexerSettings indexer = indexers.get(index);
        if (followers.contains(indexer.id())) {
            busy.remove(IndexerSettings.lockName(StandardIndexers.CATALOG_GROUP));
        }
        Future<Boolean> taken = Collections.disjoint(busy, indexer.lockNames())
                ? Future.all(indexer.lockNames().stream()
                                .map(name -> read.computeIfAbsent(name, locks))
                                .toList())
                        .compose(all -> ask(indexer, wrong, all.<LockStatus>list()))
                : Future.succeededFuture(false);
        return taken.compose(came -> {
            if (came) {
                busy.addAll(indexer.lockNames());
                if (!followers.contains(indexer.id())
                        && holdsBackFollowers(
                                indexer,
                                read.computeIfAbsent(indexer.id(), locks).result())) {
                    busy.addAll(followers);
                }
            }
            return ask(index + 1, wrong, busy, read);
        });
    }

    /** Followers cannot queue behind an index outside their group, and each would repeat a rebuild that fails. */
    private static boolean holdsBackFollowers(IndexerSettings job, LockStatus lock) {
        return job.groups().contains(StandardIndexers.CATALOG_GROUP)
                ? lock.ledger().last().info().failures().times() > 0
                : StandardIndexers.CATALOG.contains(job.id());
    }

    /** Whether its groups are busy now. */
    private Future<Boolean> ask(IndexerSettings indexer, Map<String, IndexerState> wrong, List<LockStatus> held) {
        if (held.stream().anyMatch(lock -> lock.holder().isPresent())) {
            return Future.succeededFuture(true);
        }
        RunInfo last = held.get(0).ledger().last().info();
        Future<Boolean> due = last.outcome().deferred()
                ? isDueAfterDeferral(indexer.id(), wrong, last)
                : Future.succeededFuture(needed(indexer.id(), wrong, last));
        return due.compose(isDue -> isDue ? trigger(indexer) : Future.succeededFuture(false));
    }

    /**
     * The job runs again once the locks are free, even if its index is valid by then, because its followers and its
     * ping still need a result. Before that, it runs only to record a new invalidation, and not at all after a takeover,
     * which must remain the job's last run for {@link LockProblems}.
     */
    private Future<Boolean> isDueAfterDeferral(String indexer, Map<String, IndexerState> wrong, RunInfo deferred) {
        IndexerState state = wrong.getOrDefault(indexer, IndexerState.UNKNOWN);
        Instant ended = Instant.ofEpochMilli(deferred.endedAtMillis());
        boolean isNew =
                state.invalid() && state.changedAt().filter(ended::isBefore).isPresent();
        if (isNew && deferred.reason() != RunInfo.Reason.TAKEOVER) {
            return Future.succeededFuture(true);
        }
        return states.heldLocks().map(held -> held.among(related.apply(indexer)).isEmpty());
    }

    private Future<Boolean> trigger(IndexerSettings indexer) {
        Trigger trigger = Trigger.from(TriggerOrigin.REINDEX_REQUIRED, indexer.id(), SLOT.id(wallClock.instant()));
        return asked.apply(trigger).map(decision -> !"paused".equals(decision.getString("reason")));
    }

    /** It is invalid, or its last run was killed and has left something marked as being worked on. */
    private boolean needed(String indexer, Map<String, IndexerState> wrong, RunInfo last) {
        StaleMarkRule rule = new StaleMarkRule(false, last);
        return Optional.ofNullable(wrong.get(indexer))
                        .filter(IndexerState::invalid)
                        .isPresent()
                || related.apply(indexer).stream()
                        .flatMap(id -> Optional.ofNullable(wrong.get(id)).stream())
                        .anyMatch(rule::isStale);
    }
}
