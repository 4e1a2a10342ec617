package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.vertx.core.Future;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Reads the backlogs of a shop with the current configuration. */
public record ShopBacklogs(Supplier<ShopJobs> jobs, ShopDatabase database, InstantSource clock)
        implements BacklogWatch.Source {
    /** The backlogs of these jobs' views. Fails if the database is unreachable. */
    public Future<Map<String, ViewBacklog>> of(Set<String> names) {
        return slices().compose(slices -> new Backlogs(jobs.get(), database).of(names, slices))
                .map(Backlogs.Reading::backlogs);
    }

    @Override
    public Future<SliceProgress> slices() {
        return jobs.get().indexCron().isPresent()
                ? SliceProgress.read(database, clock.instant())
                : Future.succeededFuture(SliceProgress.NONE);
    }

    @Override
    public Future<Backlogs.Reading> backlogs(SliceProgress slices) {
        ShopJobs current = jobs.get();
        return new Backlogs(current, database)
                .of(current.configuration().indexers().keySet(), slices);
    }

    @Override
    public Future<Boolean> updatesAreExpected() {
        return jobs.get().updatesAreExpected();
    }
}
