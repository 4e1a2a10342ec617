package io.github.indexercoordinator.magento.opcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.indexer.RunPlan;
import io.github.indexercoordinator.indexer.RunPlans;
import io.github.indexercoordinator.indexer.RunStart;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.github.indexercoordinator.testing.Delegate;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileCachePlanTest {
    private final FileCaches caches;
    private final ShopJobs jobs;
    private final IndexerSettings cron;

    FileCachePlanTest(@TempDir Path folder) throws Exception {
        Configuration configuration = Fleet.indexCronConfiguration("opcache: true");
        caches = new FileCaches(folder, (directory, bytes) -> {});
        jobs = new ShopJobs(configuration, name -> Future.failedFuture("not needed"));
        cron = jobs.indexCron().orElseThrow();
    }

    @Test
    void fileCachePlanForwardsEveryCallExceptPrepareAndClose() throws Exception {
        Supplier<Future<Boolean>> mayWrite = () -> Future.succeededFuture(true);
        Delegate<RunPlan> inner = new Delegate<>(RunPlan.class, mayWrite);

        RunPlan plan = FileCachePlan.around((run, settings) -> inner.instance(), caches, () -> jobs)
                .of(new RunStart(cron.id(), LastRun.NONE, LastRun.NONE, /* onlyInvalid= */ false), cron);

        assertThat(plan).isInstanceOf(FileCachePlan.class);
        inner.assertReceivesAllExcept(plan, "prepare", "close");
    }

    @Test
    void fileCachePlanFactoryForwardsQueriesAboutAJob() throws Exception {
        Delegate<RunPlans> inner = new Delegate<>(RunPlans.class, cron);

        inner.assertReceivesAllExcept(FileCachePlan.around(inner.instance(), caches, () -> jobs), "of");
    }
}
