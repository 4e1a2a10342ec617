package io.github.indexercoordinator.magento.plan;

import io.vertx.core.Future;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and resets the states that Magento stores for its indexers. The default methods describe a shop whose database
 * is unavailable. May be called from any thread.
 */
public interface IndexerStates {
    /** Used if no database is configured. */
    IndexerStates UNKNOWN = new IndexerStates() {};

    /**
     * The states of those indexers that have a row; empty if the table cannot be read. Never fails, and takes seconds
     * at most.
     */
    default Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
        return Future.succeededFuture(Optional.empty());
    }

    /** The states of these indexers' views, by indexer. Never fails: the map is empty if the table cannot be read. */
    default Future<Map<String, IndexerState>> ofViews(Set<String> indexers) {
        return Future.succeededFuture(Map.of());
    }

    /** Magento's application locks that are held now. Never fails. */
    default Future<HeldLocks> heldLocks() {
        return Future.succeededFuture(HeldLocks.NONE);
    }

    /**
     * Resets these {@code working} marks, if they are unchanged. An indexer becomes invalid. A view becomes idle, and
     * continues from its version. The suspended views of the given indexers are resumed in any case. If the future
     * fails, the marks may remain.
     */
    default Future<Void> unmark(Map<String, IndexerState> indexers, Map<String, IndexerState> views) {
        return Future.succeededFuture();
    }

    /**
     * The report that a pass has stored in the {@code flag} table, or an empty string if it has stored none. Never
     * fails: the {@code Optional} is empty if the table cannot be read.
     */
    default Future<Optional<String>> passReport(String flag, String pass) {
        return Future.succeededFuture(Optional.empty());
    }

    /**
     * Summarizes the runs of Magento's indexer cron jobs since this time. Never fails: the result is
     * {@link CronJobs#UNKNOWN} if the table cannot be read.
     */
    default Future<CronJobs> cronSince(Instant moment) {
        return Future.succeededFuture(CronJobs.UNKNOWN);
    }
}
