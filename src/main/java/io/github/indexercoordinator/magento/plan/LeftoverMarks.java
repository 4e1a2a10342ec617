package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.indexer.IndexChanges;
import io.github.indexercoordinator.indexer.RunPlan;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets or reports the {@code working} marks that a stopped run has left. Magento's cron skips a marked view or index
 * forever, and no node may remain to reset it.
 *
 * <p>Only a view that this run has entered in the journal ({@code PurgeJournal.php}) is reset, because nothing else
 * shows which process has set a mark. Other marks are reported. The view of a stopped rebuild also stays suspended. It
 * has skipped changes, so resuming it would require invalidating the index, which would restart a cancelled rebuild.
 */
final class LeftoverMarks implements RunPlan {
    private static final Logger LOG = LoggerFactory.getLogger(LeftoverMarks.class);
    private static final String REMEDY =
            "this run may have left a view or an index marked as working, which Magento's cron skips;"
                    + " if no node will run this job again, follow \"Go back to Magento's cron\" in docs/magento.md,"
                    + " which says when to run bin/magento indexer:reset";

    private final RunPlan plan;
    private final StatesInDatabase states;
    private final Scope scope;

    /**
     * Whether an unfinished update in the journal belongs to this run. False while the journal may hold an update of an
     * earlier process, because Magento's cron may have marked that view since then.
     */
    private volatile boolean ownsJournal;

    private volatile Optional<String> remedy = Optional.of(REMEDY);

    /**
     * The marks that a run can set.
     *
     * @param indexes the indexers that the run can mark
     * @param views the indexers whose views the run can mark
     * @param journaled whether the run records each update of a view in the journal
     */
    record Scope(Set<String> indexes, Set<String> views, boolean journaled) {}

    LeftoverMarks(RunPlan plan, StatesInDatabase states, Scope scope) {
        this.plan = plan;
        this.states = states;
        this.scope = scope;
    }

    @Override
    public Future<Next> begin() {
        if (!scope.journaled()) {
            return plan.begin();
        }
        return states.readUnfinishedUpdate().transform(earlier -> {
            ownsJournal = earlier.succeeded() && earlier.result().isEmpty();
            return plan.begin();
        });
    }

    @Override
    public void onOutput(String line) {
        plan.onOutput(line);
    }

    @Override
    public Future<Next> ended(int exitCode) {
        return plan.ended(exitCode).map(next -> {
            // The next pass owns the journal, because a pass that finds an unfinished update only recovers it, and then
            // requests another pass.
            ownsJournal = scope.journaled() && next instanceof Next.Command;
            return next;
        });
    }

    @Override
    public Future<IndexChanges> indexChanges() {
        return plan.indexChanges();
    }

    @Override
    public Future<List<String>> cleanUp(Supplier<Future<Boolean>> mayWrite) {
        return readOwnMark()
                .compose(mark -> reset(mark, mayWrite))
                .otherwise(cause -> {
                    LOG.warn("cannot reset the view of a stopped run: {}", cause.getMessage());
                    return List.of();
                })
                .compose(repaired -> narrowRemedy().map(repaired).otherwise(repaired));
    }

    private Future<Map<String, IndexerState>> readOwnMark() {
        Future<Map<String, IndexerState>> none = Future.succeededFuture(Map.of());
        return ownsJournal
                ? states.readUnfinishedUpdate()
                        .compose(update -> update.map(states::readMarkOf).orElse(none))
                : none;
    }

    private Future<List<String>> reset(Map<String, IndexerState> mark, Supplier<Future<Boolean>> mayWrite) {
        if (mark.isEmpty()) {
            return Future.succeededFuture(List.of());
        }
        return mayWrite.get()
                .compose(allowed -> allowed
                        ? states.unmark(Map.of(), mark).map(List.copyOf(mark.keySet()))
                        : Future.succeededFuture(List.of()));
    }

    /**
     * Limits the remedy to the indexers that are still marked, because a reset of all indexers would rebuild every
     * index.
     */
    private Future<?> narrowRemedy() {
        Future<Map<String, IndexerState>> indexes = states.readIndexers(scope.indexes());
        Future<Map<String, IndexerState>> views = states.readViews(scope.views());
        Future<HeldLocks> held = states.heldLocks();
        return Future.all(indexes, views, held).compose(read -> {
            List<String> marked = Stream.of(indexes.result(), views.result())
                    .flatMap(table -> table.entrySet().stream())
                    .filter(row -> row.getValue().working())
                    .map(Map.Entry::getKey)
                    .filter(id -> !held.result().indexes().containsKey(id))
                    .filter(id -> !held.result().views().containsKey(id))
                    .distinct()
                    .sorted()
                    .toList();
            remedy = marked.isEmpty() ? Optional.empty() : Optional.of(REMEDY + " " + String.join(" ", marked));
            return Future.succeededFuture();
        });
    }

    @Override
    public Optional<String> remedy() {
        return remedy;
    }
}
