package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.IndexSources;
import io.github.indexercoordinator.lock.Dependents;
import io.github.indexercoordinator.lock.Ledger;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a run has done to Magento's indexes, by their ids.
 *
 * @param changed listed in {@code released}; includes indexes whose rebuild or update was not completed
 * @param rebuilt their dependent jobs are due now
 * @param updated their dependent jobs are due once a run of the same job has purged them
 * @param purged the page cache no longer has pages from before their updates, including those of earlier runs
 * @param purgeHeld whether a search outage delays the purge; the job's own dependents then follow a later run
 */
public record IndexChanges(
        Set<String> changed, Set<String> rebuilt, Set<String> updated, Set<String> purged, boolean purgeHeld) {
    public static final IndexChanges NONE = new IndexChanges(Set.of(), Set.of(), Set.of(), Set.of());

    public IndexChanges {
        changed = Set.copyOf(changed);
        rebuilt = Set.copyOf(rebuilt);
        updated = Set.copyOf(updated);
        purged = Set.copyOf(purged);
    }

    public IndexChanges(Set<String> changed, Set<String> rebuilt, Set<String> updated, Set<String> purged) {
        this(changed, rebuilt, updated, purged, /* purgeHeld= */ false);
    }

    /**
     * The idempotent change that records them in the job's ledger. Indexes without dependents take no room there.
     *
     * @param dependentsOf the jobs that have a given entry in {@code after}
     */
    UnaryOperator<Ledger> recorder(long fence, Function<String, List<String>> dependentsOf) {
        var dependents = Stream.of(rebuilt, updated, purged)
                .flatMap(Set::stream)
                .distinct()
                .collect(Collectors.toMap(index -> index, index -> dependentsOf.apply(IndexSources.PREFIX + index)));
        dependents.values().removeIf(List::isEmpty);
        return ledger -> {
            Ledger next = ledger;
            for (var entry : dependents.entrySet()) {
                String index = entry.getKey();
                if (updated.contains(index)) {
                    next = Dependents.recordUpdate(next, fence, index);
                }
                if (rebuilt.contains(index) || (purged.contains(index) && Dependents.awaitsPurge(next, index))) {
                    next = Dependents.recordIndexed(next, fence, index, entry.getValue());
                }
            }
            return next;
        };
    }
}
