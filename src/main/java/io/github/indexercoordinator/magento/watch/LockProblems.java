package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ApplicationLocks;
import io.github.indexercoordinator.magento.plan.HeldLocks;
import io.github.indexercoordinator.magento.plan.HeldLocks.Lock;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reports the indexes and views that have waited too long for an application lock of another process.
 *
 * @param states the state of each indexer
 * @param skippedViews for each view, the time since which {@code index_cron} has skipped it, as {@code LockedViews.php}
 *     records it
 */
record LockProblems(
        ShopJobs jobs,
        HeldLocks held,
        Map<String, IndexerState> states,
        JsonObject skippedViews,
        LockSightings sightings,
        Instant now) {
    private static final Duration REBUILD_GRACE = Duration.ofHours(1);
    /** The shorter grace period for a lock whose holder is probably the MySQL session of a server that is gone. */
    private static final Duration ORPHAN_GRACE = Duration.ofMinutes(1);

    /** Reads the locks only if something may be waiting for one. Never fails. */
    static Future<LockProblems> read(
            ShopJobs jobs,
            ShopDatabase database,
            Map<String, IndexerState> states,
            Collection<IndexerState> views,
            LockSightings sightings,
            Instant now) {
        boolean isSettled = states.values().stream().allMatch(IndexerState::valid)
                && views.stream().noneMatch(IndexerState::blocksUpdates);
        return database.readFlag("locked_views")
                .otherwise(Optional.empty())
                .map(row -> row.filter(skipped -> jobs.indexCron().isPresent()).orElseGet(JsonObject::new))
                .compose(skipped -> {
                    Future<HeldLocks> locks = Future.succeededFuture(HeldLocks.NONE);
                    if (!isSettled || !skipped.isEmpty()) {
                        locks = new ApplicationLocks(jobs, database).read();
                    }
                    return locks.map(held -> {
                        sightings.forgetAllBut(held.indexes().values());
                        return new LockProblems(jobs, held, states, skipped, sightings, now);
                    });
                });
    }

    /** Whether a held lock accounts for a mark on this indexer or on its view. */
    boolean explainsMark(String indexer) {
        return !held.among(jobs.sharingIndex(indexer)).isEmpty()
                || held.views().containsKey(indexer)
                || skippedViews.containsKey(viewOf(indexer));
    }

    /** The problems of an index that is not valid. Empty if it does not wait for a lock of another process. */
    Future<Optional<List<Problem>>> ofIndex(String indexer) {
        List<Lock> locks = held.among(jobs.related(indexer));
        if (locks.isEmpty()) {
            return Future.succeededFuture(Optional.empty());
        }
        return jobs.currentRuns(indexer).compose(current -> {
            locks.forEach(lock -> sightings.note(lock, current));
            if (!locks.stream().allMatch(lock -> sightings.isForeign(lock, current))) {
                return Future.succeededFuture(Optional.empty());
            }
            return jobs.blockedRuns(indexer)
                    .map(blocked -> waitingSince(indexer, blocked)
                            .map(since -> afterTakeover(indexer, locks, blocked)
                                    .or(() -> afterLongWait(indexer, locks.get(0), since)))
                            .map(problem -> problem.stream().toList()));
        });
    }

    /**
     * The time since which the index has waited for the lock. Empty if the index is neither locked nor marked as
     * working, and no run has been blocked, for example because its job is paused.
     */
    private Optional<Instant> waitingSince(String indexer, List<RunInfo> blocked) {
        if (stateOf(indexer).working() || (blocked.isEmpty() && held.indexes().containsKey(indexer))) {
            return Optional.of(changedAt(indexer));
        }
        return blocked.stream()
                .map(LockProblems::startOf)
                .min(Comparator.naturalOrder())
                .map(first -> Collections.max(List.of(first, changedAt(indexer))));
    }

    /**
     * Reports a lock that has outlived a takeover. A lock counts only if its index's state is older than the takeover,
     * because a process that took the lock later would have changed that state.
     */
    private Optional<Problem> afterTakeover(String indexer, List<Lock> locks, List<RunInfo> blocked) {
        for (RunInfo run : blocked) {
            if (run.reason() != RunInfo.Reason.TAKEOVER || !hasLasted(startOf(run), ORPHAN_GRACE)) {
                continue;
            }
            for (Lock lock : locks) {
                if (changedAt(lock.indexer()).isBefore(startOf(run))) {
                    String summary =
                            "%s cannot be rebuilt after a takeover, because %s still holds the application lock of %s."
                                    .formatted(indexer, lock.holder(), lock.indexer());
                    return Optional.of(problem(kindOf(indexer), indexer, summary, lock, startOf(run)));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Problem> afterLongWait(String indexer, Lock lock, Instant since) {
        if (!hasLasted(since, REBUILD_GRACE)) {
            return Optional.empty();
        }
        String summary = "%s has waited for over an hour, because %s holds the application lock of %s."
                .formatted(indexer, lock.holder(), lock.indexer());
        return Optional.of(problem(kindOf(indexer), indexer, summary, lock, since));
    }

    /**
     * Reports a view that is skipped because its application lock is held. The grace period is short: only
     * {@code index_cron} updates views, so no other process has a reason to keep such a lock.
     */
    Optional<Problem> ofView(String indexer) {
        Lock lock = held.views().getOrDefault(indexer, new Lock(indexer, OptionalLong.empty()));
        String summary = "%s is not updated, because %s holds the application lock of its view."
                .formatted(indexer, lock.holder());
        return Optional.ofNullable(skippedViews.getLong(viewOf(indexer)))
                .map(Instant::ofEpochSecond)
                .filter(since -> hasLasted(since, ORPHAN_GRACE))
                .map(since -> problem(ProblemKind.VIEW_STUCK, indexer, summary, lock, since));
    }

    private static Problem problem(ProblemKind kind, String indexer, String summary, Lock lock, Instant since) {
        String remedy = "Wait for that process, or stop it. Indexing then continues automatically.";
        if (lock.session().isPresent()) {
            remedy = "SHOW PROCESSLIST shows the session's host. If that server is gone or the process hangs,"
                    + " end the session in MySQL: KILL " + lock.session().getAsLong();
        }
        return Problem.warning(kind, indexer, summary, remedy).withSince(since);
    }

    private ProblemKind kindOf(String indexer) {
        return stateOf(indexer).invalid() ? ProblemKind.INDEX_INVALID : ProblemKind.VIEW_STUCK;
    }

    private static Instant startOf(RunInfo run) {
        return Instant.ofEpochMilli(run.startedAtMillis());
    }

    private boolean hasLasted(Instant since, Duration grace) {
        return !since.plus(grace).isAfter(now);
    }

    private Instant changedAt(String indexer) {
        return stateOf(indexer).changedAt().orElse(Instant.EPOCH);
    }

    private IndexerState stateOf(String indexer) {
        return states.getOrDefault(indexer, IndexerState.UNKNOWN);
    }

    private String viewOf(String indexer) {
        return jobs.views().getOrDefault(indexer, indexer);
    }
}
