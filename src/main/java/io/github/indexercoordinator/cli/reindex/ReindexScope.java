package io.github.indexercoordinator.cli.reindex;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.StoreSession;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.magento.MagentoModule;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What one call of {@code reindex} rebuilds.
 *
 * @param all the indexes, each before its dependents
 * @param jobs the jobs of these indexes, in the same order; not every index has a job
 * @param nodesPoll whether the nodes are known to trigger the jobs of invalid indexes themselves
 */
public record ReindexScope(
        MagentoModule.Indexes shop, List<String> all, List<IndexerSettings> jobs, boolean nodesPoll) {

    /** Waits for a statement on Magento's database, and throws a {@link CommandFailure} if it fails. */
    static <T> T askShop(StoreSession session, Supplier<Future<T>> statement) throws Exception {
        return session.askEvenIfDown(servers -> statement
                .get()
                .recover(cause -> Future.failedFuture(new CommandFailure(
                        ExitCode.UNAVAILABLE, "cannot use Magento's database: " + cause.getMessage()))));
    }

    /** The jobs to trigger for these indexes. One run rebuilds every invalid index of its group. */
    List<IndexerSettings> jobsFor(Collection<String> indexes) {
        Set<String> left = new HashSet<>(indexes);
        List<IndexerSettings> chosen = new ArrayList<>();
        for (IndexerSettings job : jobs) {
            if (left.removeAll(shop.rebuiltBy(job.id()))) {
                chosen.add(job);
            }
        }
        return chosen;
    }

    /** The indexes of this call that the holder of a lock may be rebuilding. */
    List<String> indexesUnderLock(String lock) {
        Set<String> indexes = jobs.stream()
                .filter(job -> job.lockNames().contains(lock))
                .flatMap(job -> shop.rebuiltBy(job.id()).stream())
                .collect(Collectors.toSet());
        return all.stream().filter(indexes::contains).toList();
    }

    /** The locks of the jobs and of their groups. */
    List<String> locks() {
        return jobs.stream().flatMap(job -> job.lockNames().stream()).distinct().toList();
    }
}
