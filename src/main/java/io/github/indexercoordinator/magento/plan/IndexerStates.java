package io.github.indexercoordinator.magento.plan;

import io.vertx.core.Future;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What Magento itself says of its indexers; the defaults are the answers when nobody can say. May be asked from any thread. */
public interface IndexerStates {
    /** Nobody can say. */
    IndexerStates UNKNOWN = new IndexerStates() {};

    /** The states of those indexers that it knows; empty when nobody can say. Never fails, and takes seconds at most. */
    default Future<Optional<Map<String, IndexerState>>> of(Set<String> indexers) {
        return Future.succeededFuture(Optional.empty());
    }

    /** The states of the views of those indexers that have one, by indexer. Never fails: empty when nobody can say. */
    default Future<Map<String, IndexerState>> ofViews(Set<String> indexers) {
        return Future.succeededFuture(Map.of());
    }

    /** Magento's application locks that are held now. Never fails. */
    default Future<HeldLocks> heldLocks() {
        return Future.succeededFuture(HeldLocks.NONE);
    }

    /**
     * Takes exactly these marks away, if they still stand: an indexer must be built anew then, a view goes on where it was, and so do the
     * views of those indexers. Fails when the marks may stand yet.
     */
    default Future<Void> unmark(Map<String, IndexerState> indexers, Map<String, IndexerState> views) {
        return Future.succeededFuture();
    }

    /**
     * The report that a pass has stored in a flag row, or an empty string if it has stored none. Never fails, and is
     * empty if the table cannot be read.
     */
    default Future<Optional<String>> passReport(String flag, String pass) {
        return Future.succeededFuture(Optional.empty());
    }

    /** What has become of the jobs of Magento's cron since a moment. Never fails: {@link CronJobs#UNKNOWN}. */
    default Future<CronJobs> cronSince(Instant moment) {
        return Future.succeededFuture(CronJobs.UNKNOWN);
    }
}
