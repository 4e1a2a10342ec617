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
 * The ids of the Magento indexes that a run has changed, by the kind of change. An index's <em>dependent jobs</em> have
 * {@code index:NAME} in {@code after}. After an incremental update, they start only once the outdated pages have been
 * purged from the page cache.
 *
 * @param changed the indexes that the {@code released} event lists, including those with an incomplete rebuild or
 *     update
 * @param rebuilt the rebuilt indexes, whose dependent jobs are due now
 * @param updated the updated indexes, whose dependent jobs are due once this or a later run of the job has purged their
 *     pages
 * @param purged the indexes whose outdated pages have been purged, including pages that earlier runs outdated
 * @param purgeHeld whether a search engine outage delays the purge; jobs that have this job in {@code after} then wait
 *     for a later run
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
     * Returns an idempotent function that records these changes in the job's ledger. Indexes without dependent jobs are
     * not recorded.
     *
     * @param dependentsOf returns the jobs that have a given entry in {@code after}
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
