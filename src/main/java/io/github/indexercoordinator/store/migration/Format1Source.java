package io.github.indexercoordinator.store.migration;

import io.github.indexercoordinator.lock.LockStore.View;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** One store's data in format 1. */
public interface Format1Source {
    /** A job's state; empty if format 1 stored nothing for it. */
    Future<Optional<Format1Job>> read(String job);

    /**
     * Imports a pause that is stored apart from the job's other state.
     *
     * @param store the store's name
     * @param view the job's locks and ledger
     * @return whether the view is outdated, so that the caller must read again
     */
    default Future<Boolean> importPause(String store, String job, View view) {
        return Future.succeededFuture(false);
    }

    /**
     * The trigger ids whose run has completed.
     *
     * @param clock the store's time, in microseconds since 1970
     * @return the time until each id expires, by the id's SHA-256 in hexadecimal
     */
    Future<Map<String, Duration>> usedIds(String job, long clock);
}
