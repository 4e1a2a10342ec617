package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.NodeSelector;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a job needs to know about the other jobs on its node and the other nodes of the fleet. Thread-safe.
 *
 * @param dependentsOf the jobs that currently name a job, or {@code index:NAME}, in {@code after}
 * @param liveNodes reads the names of the nodes that are up; fails if they are unknown
 * @param recentNodes the nodes that were up at the last health check, without a read
 * @param nodesWithAllStores those of them that reported no lock store as down
 * @param requiredStore the name of the optional lock store, if any, in which the runs of a job need a lease
 */
public record JobPeers(
        RunSlots slots,
        Function<String, List<String>> dependentsOf,
        Supplier<Future<List<String>>> liveNodes,
        Supplier<List<String>> recentNodes,
        Supplier<List<String>> nodesWithAllStores,
        Function<String, Optional<String>> requiredStore) {
    /** No limit on concurrent runs, no dependents, and no knowledge of other nodes. */
    public static JobPeers none() {
        return new JobPeers(
                new RunSlots(() -> 0),
                job -> List.of(),
                () -> Future.failedFuture("the nodes are unknown"),
                List::of,
                List::of,
                job -> Optional.empty());
    }

    /** Follows a node's configuration through reloads. */
    public static JobPeers of(
            LiveConfiguration live,
            Supplier<Future<List<String>>> liveNodes,
            Supplier<List<String>> recentNodes,
            Supplier<List<String>> nodesWithAllStores) {
        RunSlots slots = new RunSlots(() -> live.current().maxRuns());
        live.onChange(next -> slots.assignFreeSlots());
        return new JobPeers(
                slots,
                upstream -> dependents(live.current(), upstream),
                liveNodes,
                recentNodes,
                nodesWithAllStores,
                job -> Optional.of(MysqlLockStore.NAME)
                        .filter(store -> live.current().requiresMysqlLease(job)));
    }

    /** False only if none of these nodes is up. Never fails. */
    Future<Boolean> mayBeUp(NodeSelector nodes) {
        return liveNodes
                .get()
                .map(names -> names.stream().anyMatch(nodes::matches))
                .otherwise(true);
    }

    static List<String> dependents(Configuration configuration, String upstream) {
        return configuration.indexers().values().stream()
                .filter(job -> job.policy().after().contains(upstream))
                .map(IndexerSettings::id)
                .toList();
    }
}
