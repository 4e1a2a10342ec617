package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the indexes that a plan has rebuilt, by comparing {@code indexer_state} before and after it. Unlike a command's
 * output, that table names indexes by id, and remains accurate after a kill.
 */
final class RebuildTracker implements RunPlan {
    private final RunPlan plan;
    private final IndexerStates states;
    private final Scope scope;

    private volatile Optional<Map<String, IndexerState>> before = Optional.empty();
    private volatile Optional<IndexChanges> result = Optional.empty();

    /**
     * The indexes to track.
     *
     * @param possible the indexes that the run can rebuild
     * @param assumed the indexes that count as rebuilt by a successful run if the table cannot be read
     * @param resumes whether the run continues an interrupted run. Every valid index then counts as rebuilt, because
     *     the interrupted run may not have reported its rebuilds.
     */
    record Scope(Set<String> possible, Set<String> assumed, boolean resumes) {}

    RebuildTracker(RunPlan plan, IndexerStates states, Scope scope) {
        this.plan = plan;
        this.states = states;
        this.scope = scope;
    }

    @Override
    public Future<Next> begin() {
        return states.of(scope.possible())
                .compose(read -> {
                    before = read;
                    return plan.begin();
                })
                .compose(this::compareIfDone);
    }

    @Override
    public void onOutput(String line) {
        plan.onOutput(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        return plan.ended(exitCode).compose(this::compareIfDone);
    }

    @Override
    public Future<IndexChanges> indexChanges() {
        return result.map(Future::succeededFuture)
                .orElseGet(() -> compare(/* succeeded= */ false))
                .compose(found -> plan.indexChanges().map(reported -> withoutUnpurged(found, reported.updated())));
    }

    /**
     * Excludes the indexes whose purge is held from the rebuilt indexes. {@code index_cron} takes over the purge, and
     * then starts their dependent jobs.
     */
    private static IndexChanges withoutUnpurged(IndexChanges found, Set<String> unpurged) {
        Set<String> rebuilt = new HashSet<>(found.rebuilt());
        rebuilt.removeAll(unpurged);
        return new IndexChanges(found.changed(), rebuilt, Set.of(), Set.of());
    }

    /**
     * Compares the states before the plan reports its end, so that the lease is still renewed while the table is read.
     */
    private Future<Next> compareIfDone(Next next) {
        if (!(next instanceof Next.Done done)) {
            return Future.succeededFuture(next);
        }
        return compare(done.result().succeeded()).map(changes -> {
            result = Optional.of(changes);
            return next;
        });
    }

    private Future<IndexChanges> compare(boolean succeeded) {
        return states.of(scope.possible()).map(after -> {
            if (before.isPresent() && after.isPresent()) {
                return difference(before.get(), after.get(), succeeded);
            }
            return succeeded
                    ? new IndexChanges(scope.assumed(), scope.assumed(), Set.of(), Set.of())
                    : IndexChanges.NONE;
        });
    }

    private IndexChanges difference(Map<String, IndexerState> old, Map<String, IndexerState> now, boolean succeeded) {
        Set<String> changed = new HashSet<>();
        Set<String> rebuilt = new HashSet<>();
        now.forEach((index, state) -> {
            boolean written = !state.equals(old.get(index));
            boolean onlyInvalidated = succeeded
                    && !state.valid()
                    && old.getOrDefault(index, IndexerState.UNKNOWN).valid();
            if (written && !onlyInvalidated) {
                changed.add(index);
            }
            if (state.valid() && (written || scope.resumes())) {
                rebuilt.add(index);
            }
        });
        return new IndexChanges(changed, rebuilt, Set.of(), Set.of());
    }
}
