package io.github.indexercoordinator.store.migration;

import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.store.link.RedisLink;
import io.github.indexercoordinator.store.redis.RedisKeys;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a job's {@link PauseKey} into an ordinary pause, before this process first decides about the job. All
 * connections of a process share one instance, so that a key that is set later is not imported. Thread-safe.
 */
public final class PauseKeyImport {
    private static final Logger LOG = LoggerFactory.getLogger(PauseKeyImport.class);

    private final boolean onlyFormat1;
    private final Set<JobInStore> done = ConcurrentHashMap.newKeySet();

    private record JobInStore(String job, String store) {}

    private PauseKeyImport(boolean onlyFormat1) {
        this.onlyFormat1 = onlyFormat1;
    }

    /** Imports every key. */
    public static PauseKeyImport ofNode() {
        return new PauseKeyImport(/* onlyFormat1= */ false);
    }

    /** Imports only the keys of format 1 nodes. Otherwise {@code status} or {@code doctor} could pause a job. */
    public static PauseKeyImport ofCommand() {
        return new PauseKeyImport(/* onlyFormat1= */ true);
    }

    /** See {@link Format1Source#importPause}. */
    Future<Boolean> run(RedisLink link, RedisKeys keys, String store, String job, View view) {
        JobInStore subject = new JobInStore(job, store);
        if (done.contains(subject) || (onlyFormat1 && !view.ledgerText().isEmpty())) {
            return Future.succeededFuture(false);
        }
        return PauseKey.read(link, keys, List.of(job)).compose(found -> {
            for (PauseKey key : found) {
                if (key.isNew() && (!onlyFormat1 || key.isOfFormat1())) {
                    return key.copy(link, keys)
                            .onSuccess(copied -> log(subject, copied))
                            .map(true);
                }
            }
            done.add(subject);
            // Another node may have copied the key since the view was read.
            return Future.succeededFuture(
                    found.stream().anyMatch(key -> !key.ledger().equals(view.ledgerText())));
        });
    }

    private static void log(JobInStore subject, boolean copied) {
        if (copied) {
            LOG.atInfo()
                    .addKeyValue("indexer", subject.job())
                    .addKeyValue("store", subject.store())
                    .log("turned the job's :paused key into a pause; use resume to end it");
        }
    }
}
