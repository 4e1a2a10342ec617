package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.IndexSources;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.StandardIndexers;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.Reservation;
import io.github.indexercoordinator.lock.RunInfo;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Relates the jobs of one configuration to Magento's indexers.
 *
 * @param locks reads a lock by name
 */
public record ShopJobs(Configuration configuration, Function<String, Future<LockStatus>> locks) {
    public Collection<IndexerSettings> all() {
        return configuration.indexers().values();
    }

    /** The job that replaces Magento's {@code index} cron group, if there is one and the shop may be indexed. */
    public Optional<IndexerSettings> indexCron() {
        if (configuration.refusesIndexing()) {
            return Optional.empty();
        }
        return all().stream().filter(IndexerSettings::updatesViews).findFirst();
    }

    /** Whether {@link #indexCron} exists, and is neither disabled nor held back by a pause, a deployment or an exec. */
    public Future<Boolean> updatesAreExpected() {
        Optional<IndexerSettings> cron = indexCron().filter(job -> job.policy().enabled());
        if (cron.isEmpty()) {
            return Future.succeededFuture(false);
        }
        Future<Boolean> held = locks.apply(cron.get().id())
                .map(lock -> lock.remainingPause().isPresent()
                        || lock.holder()
                                .filter(holder -> holder.run()
                                        .filter(run -> run.kind() == RunKind.JOB)
                                        .isEmpty())
                                .isPresent());
        Future<LockStatus> deployment = locks.apply(Deployment.LOCK);
        Future<LockStatus> reservation = locks.apply(Reservation.FLEET);
        return Future.all(held, deployment, reservation)
                .map(all -> !held.result()
                        && deployment.result().holder().isEmpty()
                        && reservation.result().holder().isEmpty())
                .otherwise(false);
    }

    /** The view id of each declared indexer. */
    public Map<String, String> views() {
        return configuration.magento().map(MagentoSettings::views).orElse(Map.of());
    }

    /** All names that may have a row in Magento's state tables. */
    public Set<String> indexers() {
        Set<String> indexers = new TreeSet<>(configuration.indexers().keySet());
        indexers.addAll(views().keySet());
        return indexers;
    }

    /** Whether a job's command is {@code indexer:reindex} for the indexer of the same name. */
    public static boolean rebuildsItsIndexer(IndexerSettings job) {
        return ReindexCommand.in(job.command())
                .filter(command -> command.ids().contains(job.id()))
                .isPresent();
    }

    /** Whether the job runs Magento's indexers or its cron, under any name. */
    boolean runsMagento(IndexerSettings job) {
        return configuration.isMagentoJob(job)
                || job.updatesViews()
                || job.runsExtensionJobs()
                || IndexSources.runsIndexCronGroup(job)
                || ReindexCommand.in(job.command()).isPresent();
    }

    /** The extensions' indexers that are rebuilt after the catalog, in Magento's order. */
    public List<String> catalogFollowers() {
        return configuration.magento().map(MagentoSettings::catalogFollowers).orElse(List.of());
    }

    /**
     * The indexers that a job builds, and those whose jobs its group locks keep from running. A {@linkplain
     * #catalogFollowers follower} can rebuild the catalog before its own index. The catalog's jobs do not rebuild a
     * follower, because they lack its other locks.
     */
    public Set<String> related(String job) {
        Set<String> related = new LinkedHashSet<>(configuration.reindexes(job));
        all().stream()
                .map(IndexerSettings::id)
                .filter(other -> !Collections.disjoint(configuration.groupLocks(job), ownGroupLocks(other)))
                .forEach(related::add);
        return related;
    }

    /** The indexer and the other indexers that share its index. */
    public List<String> sharingIndex(String indexer) {
        return configuration.reindexes(indexer).stream()
                .filter(other -> configuration.reindexes(other).contains(indexer))
                .toList();
    }

    private List<String> ownGroupLocks(String job) {
        List<String> locks = new ArrayList<>(configuration.groupLocks(job));
        if (catalogFollowers().contains(job)) {
            locks.remove(IndexerSettings.lockName(StandardIndexers.CATALOG_GROUP));
        }
        return locks;
    }

    Map<String, Integer> backlogLimits() {
        return all().stream()
                .filter(job -> job.whenBehind() > 0 && !job.updatesViews())
                .collect(Collectors.toMap(IndexerSettings::id, IndexerSettings::whenBehind));
    }

    /** Reads the job lock of each job that {@linkplain #rebuildsItsIndexer rebuilds its indexer}. */
    public Future<Map<IndexerSettings, LockStatus>> rebuildLocks() {
        Map<IndexerSettings, Future<LockStatus>> reads = new LinkedHashMap<>();
        all().stream().filter(ShopJobs::rebuildsItsIndexer).forEach(job -> reads.put(job, locks.apply(job.id())));
        return Future.all(List.copyOf(reads.values())).map(done -> {
            Map<IndexerSettings, LockStatus> found = new LinkedHashMap<>();
            reads.forEach((job, read) -> found.put(job, read.result()));
            return found;
        });
    }

    /** The last run of each of these jobs that is known to be idle. Never fails. */
    Future<List<RunInfo>> lastRuns(Set<String> jobs) {
        List<Future<LockStatus>> reads = jobs.stream()
                .filter(configuration.indexers()::containsKey)
                .map(locks)
                .toList();
        return Future.join(reads)
                .transform(done -> Future.succeededFuture(reads.stream()
                        .filter(Future::succeeded)
                        .map(Future::result)
                        .filter(lock -> lock.holder().isEmpty())
                        .map(lock -> lock.ledger().last().info())
                        .toList()));
    }

    /** The last runs in an indexer's group that ended with the detail {@code magento-locked}. Never fails. */
    public Future<List<RunInfo>> blockedRuns(String indexer) {
        return lastRuns(related(indexer))
                .map(runs -> runs.stream()
                        .filter(run -> Verdict.MAGENTO_LOCKED.detail().equals(Optional.of(run.detail())))
                        .toList());
    }

    /** The runs in progress in an indexer's group. */
    public Future<List<RunInfo>> currentRuns(String indexer) {
        return Future.all(related(indexer).stream()
                        .filter(configuration.indexers()::containsKey)
                        .map(locks)
                        .toList())
                .map(all -> all.<LockStatus>list().stream()
                        .flatMap(lock -> lock.currentRun().stream())
                        .toList());
    }

    /**
     * Whether a run in progress accounts for this state of an indexer, or an interrupted run has left the state behind.
     */
    public Future<Boolean> isExplainedByCurrentOrPastRun(String indexer, IndexerState state) {
        return explains(indexer, state)
                .compose(running -> lastRuns(related(indexer))
                        .map(runs -> running
                                || runs.stream().anyMatch(run -> new StaleMarkRule(false, run).isStale(state))));
    }

    /** Whether a run in progress accounts for this state of an indexer or of its view. */
    public Future<Boolean> explains(String indexer, IndexerState state) {
        List<Future<Boolean>> answers = new ArrayList<>();
        all().stream()
                .filter(job -> configuration.reindexes(job.id()).contains(indexer))
                .flatMap(job -> job.lockNames().stream())
                .distinct()
                .forEach(name ->
                        answers.add(locks.apply(name).map(lock -> lock.holder().isPresent())));
        // These jobs run often, so they account only for what was marked during their current run.
        all().stream()
                .filter(job -> job.updatesViews() || job.runsExtensionJobs())
                .forEach(job -> answers.add(locks.apply(job.id())
                        .map(lock -> lock.holder().isPresent()
                                && new StaleMarkRule(false, lock.ledger().last().info()).isStale(state))));
        return Future.all(answers).map(done -> answers.stream().anyMatch(Future::result));
    }
}
