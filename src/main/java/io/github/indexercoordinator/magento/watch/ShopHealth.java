package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.lock.RunInfo.Failures;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.IndexerState;
import io.github.indexercoordinator.magento.plan.RebuildOrder;
import io.github.indexercoordinator.magento.plan.RebuildWaits;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.magento.plan.StatesInDatabase;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.ProblemKind;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.store.link.LinkFailure;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds problems in a Magento shop, for the fleet's problem list and for {@code doctor}.
 *
 * @param markGrace how long a "working" state that no run accounts for is tolerated
 */
public record ShopHealth(ShopJobs jobs, Optional<ShopDatabase> database, Duration markGrace) {

    private static final Duration INVALID_GRACE = Duration.ofMinutes(10);
    /** Allows for the time from the end of the run for which a job has waited until a later poll triggers the job. */
    private static final Duration TURN_GRACE = Duration.ofMinutes(3);

    private static final int FAILED_REBUILDS = 3;
    /** MySQL's errors for a denied statement and for a missing table. */
    private static final Set<String> SETUP_ERRORS = Set.of("1142", "1146");

    /** Fails if the database or the lock stores are unreachable. */
    public Future<List<Problem>> read(Instant now) {
        return read(now, new LockSightings());
    }

    /** Like {@link #read(Instant)}, for repeated polls. They must all pass the same {@code sightings}. */
    Future<List<Problem>> read(Instant now, LockSightings sightings) {
        if (database.isEmpty()) {
            return Future.succeededFuture(setup(
                    "magento.indexCron cannot rebuild invalid indexes without Magento's database.",
                    "Set mysql.uri to Magento's database, or provide the variables that app/etc/env.php reads."));
        }
        StatesInDatabase states = new StatesInDatabase(database.get().withViews(jobs.views()));
        Future<Map<String, IndexerState>> indexers = states.readIndexers(jobs.indexers());
        Future<Map<String, IndexerState>> views = states.readViews(jobs.indexers());
        Future<Optional<ShopReport>> report = ShopReport.read(database.get()).otherwise(Optional.empty());
        return Future.all(indexers, views, report)
                .compose(all -> LockProblems.read(
                        jobs, database.get(), indexers.result(), views.result().values(), sightings, now))
                .compose(locks -> problems(indexers.result(), views.result(), report.result(), locks, now))
                .recover(cause -> isSetupError(cause)
                        ? Future.succeededFuture(
                                setup(
                                        "magento.indexCron cannot read Magento's state tables: " + cause.getMessage(),
                                        "Point mysql.uri at Magento's database, and grant SELECT and UPDATE on indexer_state and mview_state."))
                        : Future.failedFuture(cause));
    }

    /** Whether the database has responded, but a table or a grant is missing. */
    static boolean isSetupError(Throwable cause) {
        return cause instanceof LinkFailure error && SETUP_ERRORS.contains(error.code());
    }

    /** Recovers from a failed read of the {@code flag} table, whose grant is optional. */
    static Future<List<Problem>> noneUnlessUnreachable(Throwable cause) {
        if (cause instanceof LinkFailure && !isSetupError(cause)) {
            return Future.failedFuture(cause);
        }
        return Future.succeededFuture(List.of());
    }

    private Future<List<Problem>> problems(
            Map<String, IndexerState> indexers,
            Map<String, IndexerState> views,
            Optional<ShopReport> report,
            LockProblems locks,
            Instant now) {
        // Disabled indexers, such as the flat catalog, keep their rows.
        Set<String> enabled = report.map(ShopReport::indexers)
                .orElse(jobs.configuration().indexers().keySet());
        List<Future<List<Problem>>> found = new ArrayList<>();
        found.add(Future.succeededFuture(report.map(this::missingJobs).orElse(List.of())));
        jobs.indexCron().ifPresent(job -> {
            found.add(SearchProblems.rejectedProducts(database.orElseThrow()));
            found.add(SearchProblems.outage(database.orElseThrow(), job.id(), now));
            found.add(OverlapProblems.read(database.orElseThrow(), enabled));
        });
        for (String id : new TreeSet<>(enabled)) {
            IndexerState indexer = indexers.getOrDefault(id, IndexerState.UNKNOWN);
            IndexerState mark = indexer.working() ? indexer : views.getOrDefault(id, IndexerState.UNKNOWN);
            found.add(Future.succeededFuture(locks.ofView(id).stream().toList()));
            if (mark.blocksUpdates() && !locks.explainsMark(id)) {
                found.add(unlessExplained(stuck(id, ViewBacklog.Fault.WORKING_ALONE), mark, now.minus(markGrace)));
            }
            if (indexer.invalid() || indexer.working()) {
                found.add(invalidIndex(id, indexers, locks, now));
            }
        }
        return Future.all(found)
                .map(all ->
                        found.stream().flatMap(each -> each.result().stream()).toList());
    }

    /**
     * The problems of an index that is invalid or marked as working. Each attempt at a rebuild updates the indexer's
     * row, so for a failing job, only its series of failures shows how long the index has been invalid.
     */
    private Future<List<Problem>> invalidIndex(
            String id, Map<String, IndexerState> indexers, LockProblems locks, Instant now) {
        IndexerState state = indexers.getOrDefault(id, IndexerState.UNKNOWN);
        Instant toleratedAfter = now.minus(INVALID_GRACE);
        Future<Failures> failures = jobs.configuration().indexers().containsKey(id)
                ? jobs.locks().apply(id).map(lock -> lock.ledger().last().info().failures())
                : Future.succeededFuture(Failures.NONE);
        return failures.compose(series -> {
            Instant since = Instant.ofEpochMilli(series.sinceMillis());
            if (series.times() >= FAILED_REBUILDS && !since.isAfter(toleratedAfter)) {
                return Future.succeededFuture(
                        List.of(invalid(id, "its rebuild keeps failing").withSince(since)));
            }
            return locks.ofIndex(id).compose(ofWait -> {
                if (ofWait.isEmpty() && state.invalid()) {
                    return unlessExplained(invalid(id, "none is running"), state, toleratedAfter)
                            .compose(found -> unlessWaitingForTurn(found, id, indexers, now));
                }
                return Future.succeededFuture(ofWait.orElse(List.of()));
            });
        });
    }

    private Future<List<Problem>> unlessWaitingForTurn(
            List<Problem> found, String id, Map<String, IndexerState> indexers, Instant now) {
        if (found.isEmpty()) {
            return Future.succeededFuture(found);
        }
        return jobs.rebuildLocks().map(locks -> {
            RebuildOrder order = new RebuildOrder(RebuildOrder.Shop.of(jobs), locks, indexers, new RebuildWaits());
            return order.wasHeldBack(id, now.minus(TURN_GRACE)) ? List.of() : found;
        });
    }

    private static Problem invalid(String indexer, String reason) {
        return Problem.warning(
                ProblemKind.INDEX_INVALID,
                indexer,
                indexer + " requires a full reindex, and " + reason + ".",
                "Check whether its job is paused, disabled or failing, then run: indexer-coordinator trigger "
                        + indexer);
    }

    static Problem stuck(String indexer, ViewBacklog.Fault fault) {
        return Problem.warning(
                ProblemKind.VIEW_STUCK,
                indexer,
                "%s (%s): %s.".formatted(indexer, fault.label(), fault.meaning()),
                fault.remedy(indexer));
    }

    private Future<List<Problem>> unlessExplained(Problem problem, IndexerState state, Instant toleratedAfter) {
        if (state.changedAt().filter(toleratedAfter::isBefore).isPresent()) {
            return Future.succeededFuture(List.of());
        }
        Problem dated = state.changedAt().map(problem::withSince).orElse(problem);
        return jobs.explains(problem.subject(), state).map(explained -> explained ? List.of() : List.of(dated));
    }

    private List<Problem> missingJobs(ShopReport report) {
        Set<String> missing = new TreeSet<>(report.indexers());
        if (jobs.configuration().magento().filter(MagentoSettings::discover).isPresent()) {
            // Discovery is about to add a job for each indexer that has none.
            missing.retainAll(jobs.configuration().indexers().keySet());
        }
        jobs.all().stream().filter(ShopJobs::rebuildsItsIndexer).forEach(job -> missing.remove(job.id()));
        return missing.isEmpty()
                ? List.of()
                : setup(
                        "magento.indexCron has no job to rebuild these indexes: " + String.join(", ", missing) + ".",
                        "Set magento.discover: true, or give each indexer a job of the same name that runs indexer:reindex.");
    }

    private List<Problem> setup(String summary, String remedy) {
        return jobs
                .indexCron()
                .map(job -> Problem.critical(ProblemKind.MAGENTO_SETUP, job.id(), summary, remedy))
                .stream()
                .toList();
    }
}
