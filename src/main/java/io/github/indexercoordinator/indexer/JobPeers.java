package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.NodeProfile;
import io.github.indexercoordinator.store.mysql.MysqlLockStore;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a job needs to know about the other jobs on its node and the other nodes of the fleet. Thread-safe.
 *
 * @param dependentsOf given a job's name or {@code index:NAME}, returns the enabled jobs that have it in {@code after}
 * @param liveNodes reads the nodes that are up; fails if they are unknown
 * @param youngerNodeMayRun reads whether a node that started after this one could start a job now
 * @param recentNodes the nodes that were up at the last health check; does not read the stores
 * @param nodesWithAllStores those of {@code recentNodes} that reported no lock store as down
 * @param requiredStore given a job's name, returns the lock store in which its runs must hold a lease even if that
 *     store is optional for other jobs
 */
public record JobPeers(
        RunPermits permits,
        Function<String, List<String>> dependentsOf,
        Supplier<Future<List<NodeProfile>>> liveNodes,
        Function<IndexerSettings, Future<Boolean>> youngerNodeMayRun,
        Supplier<List<NodeProfile>> recentNodes,
        Supplier<List<NodeProfile>> nodesWithAllStores,
        Function<String, Optional<String>> requiredStore) {
    /** No limit on concurrent runs, no dependents, and no knowledge of other nodes. */
    public static JobPeers none() {
        return new JobPeers(
                new RunPermits(() -> 0),
                job -> List.of(),
                () -> Future.failedFuture("the nodes are unknown"),
                job -> Future.succeededFuture(false),
                List::of,
                List::of,
                job -> Optional.empty());
    }

    /** Creates an instance that follows the node's configuration through reloads. */
    public static JobPeers of(
            LiveConfiguration live,
            Supplier<Future<List<NodeProfile>>> liveNodes,
            Function<IndexerSettings, Future<Boolean>> youngerNodeMayRun,
            Supplier<List<NodeProfile>> recentNodes,
            Supplier<List<NodeProfile>> nodesWithAllStores) {
        RunPermits permits = new RunPermits(() -> live.current().maxRuns());
        live.onChange(next -> permits.assignFreePermits());
        return new JobPeers(
                permits,
                upstream -> dependents(live.current(), upstream),
                liveNodes,
                youngerNodeMayRun,
                recentNodes,
                nodesWithAllStores,
                job -> Optional.of(MysqlLockStore.NAME)
                        .filter(store -> live.current().requiresMysqlLease(job)));
    }

    /** Whether a node that may run the job is up. Also true if the nodes cannot be read. Never fails. */
    Future<Boolean> mayHaveNodeFor(IndexerSettings job) {
        return liveNodes
                .get()
                .map(nodes -> nodes.stream().anyMatch(node -> node.mayRun(job)))
                .otherwise(true);
    }

    static List<String> dependents(Configuration configuration, String upstream) {
        return configuration.indexers().values().stream()
                .filter(job -> job.policy().enabled() && job.policy().after().contains(upstream))
                .map(IndexerSettings::id)
                .toList();
    }
}
