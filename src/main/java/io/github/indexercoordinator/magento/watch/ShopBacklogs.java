package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ApplicationLocks;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.monitor.status.ViewBacklog.Fault;
import io.github.indexercoordinator.monitor.status.ViewBacklog.ForeignLock;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Reads the backlogs of a shop with the current configuration. */
public record ShopBacklogs(Supplier<ShopJobs> jobs, ShopDatabase database, InstantSource clock)
        implements BacklogWatch.Source {
    /** The backlogs of these jobs' views. Fails if the database is unreachable. */
    public Future<Map<String, ViewBacklog>> of(Set<String> names) {
        return slices().compose(slices -> read(names, slices)).map(Backlogs.Reading::backlogs);
    }

    @Override
    public Future<SliceProgress> slices() {
        return jobs.get().indexCron().isPresent()
                ? SliceProgress.read(database, clock.instant())
                : Future.succeededFuture(SliceProgress.NONE);
    }

    @Override
    public Future<Backlogs.Reading> backlogs(SliceProgress slices) {
        return read(jobs.get().configuration().indexers().keySet(), slices);
    }

    /**
     * Ignores the stored list of waiting views if there is no {@code index_cron}, because the list is then outdated.
     */
    private Future<Backlogs.Reading> read(Set<String> names, SliceProgress slices) {
        ShopJobs current = jobs.get();
        Backlogs backlogs = new Backlogs(current, database);
        Future<Backlogs.Reading> reading = backlogs.of(names, slices).compose(read -> explainMarks(current, read));
        return current.indexCron().isPresent() ? reading.compose(backlogs::excuseWaits) : reading;
    }

    /** A mark that no run accounts for is no fault while its application lock is held. */
    private Future<Backlogs.Reading> explainMarks(ShopJobs current, Backlogs.Reading reading) {
        Map<String, ViewBacklog> marked = new HashMap<>(reading.backlogs());
        marked.values().removeIf(backlog -> !backlog.faults().contains(Fault.WORKING_ALONE));
        if (marked.isEmpty()) {
            return Future.succeededFuture(reading);
        }
        return new ApplicationLocks(current, database).read().map(held -> {
            Map<String, ViewBacklog> backlogs = new LinkedHashMap<>(reading.backlogs());
            marked.forEach((indexer, backlog) -> {
                if (!held.among(current.sharingIndex(indexer)).isEmpty()) {
                    backlogs.put(indexer, backlog.explainedBy(ForeignLock.INDEX));
                } else if (held.views().containsKey(indexer)) {
                    backlogs.put(indexer, backlog.explainedBy(ForeignLock.VIEW));
                }
            });
            return new Backlogs.Reading(backlogs, reading.waiting());
        });
    }

    @Override
    public Future<Boolean> updatesAreExpected() {
        return jobs.get().updatesAreExpected();
    }
}
