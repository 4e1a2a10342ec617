package io.github.indexercoordinator.store.migration;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStore;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.StoredLedger;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports a job's format 1 state when this process first reads the job's ledger, so that every decision includes that
 * state.
 *
 * <p>An import is one compare-and-set that merges the old state into the ledger. Merging only adds information, so the
 * import needs no marker or lock, and it may be repeated, interrupted, or run by several nodes at once. Thread-safe.
 */
public final class MigratingStore implements LockStore {
    private static final Logger LOG = LoggerFactory.getLogger(MigratingStore.class);
    private static final int MAX_ATTEMPTS = 20;
    private static final int ID_KEY_DIGITS = 16;
    /** Keeps the first read of many jobs from delaying the reads for triggers. */
    private static final int MAX_PARALLEL_IMPORTS = 8;

    private final LockStore store;
    private final Format1Source source;
    private final Duration rememberIds;
    private final Set<String> migrated = ConcurrentHashMap.newKeySet();
    private final Set<String> reportedAsWaiting = ConcurrentHashMap.newKeySet();

    /** Wraps a store; {@code rememberIds} is the setting {@code triggers.remember}. */
    public MigratingStore(LockStore store, Format1Source source, Duration rememberIds) {
        this.store = store;
        this.source = source;
        this.rememberIds = rememberIds;
    }

    @Override
    public Future<View> read(List<String> names) {
        return needsImport(names.get(0)) ? readAndMigrate(names, 1) : store.read(names);
    }

    /** Reads the names that need no import in one batch. Each other job is read and imported separately. */
    @Override
    public List<Future<View>> readEach(List<String> names) {
        Map<Boolean, List<String>> byNeed = names.stream().collect(Collectors.partitioningBy(this::needsImport));
        Map<String, Future<View>> reads = new HashMap<>();
        List<String> ready = byNeed.getOrDefault(false, List.of());
        if (!ready.isEmpty()) {
            Iterator<Future<View>> batch = store.readEach(ready).iterator();
            ready.forEach(name -> reads.put(name, batch.next()));
        }
        Queue<Future<?>> inFlight =
                new ArrayDeque<>(Collections.nCopies(MAX_PARALLEL_IMPORTS, Future.succeededFuture()));
        for (String job : byNeed.getOrDefault(true, List.of())) {
            Future<View> pendingRead = inFlight.remove().transform(previous -> read(List.of(job)));
            inFlight.add(pendingRead);
            reads.put(job, pendingRead);
        }
        return names.stream().map(reads::get).toList();
    }

    private boolean needsImport(String name) {
        boolean isJob =
                !LockKeys.isChosen(name) && !name.startsWith(IndexerSettings.lockName("")) && !name.startsWith("#");
        return isJob && !migrated.contains(name);
    }

    /**
     * Reads the locks and imports the job's old state. The old state is read after the lock, so if the lock was free,
     * the old state includes the end of the last run.
     */
    private Future<View> readAndMigrate(List<String> names, int attempt) {
        String job = names.get(0);
        if (attempt > MAX_ATTEMPTS) {
            return Future.failedFuture("could not import the format 1 state of " + job + ": it keeps changing");
        }
        return store.read(names)
                .compose(view -> source.importPause(name(), job, view).compose(outdated -> {
                    if (outdated) {
                        return readAndMigrate(names, attempt + 1);
                    }
                    return migrate(names, view, attempt);
                }));
    }

    private Future<View> migrate(List<String> names, View view, int attempt) {
        String job = names.get(0);
        return source.read(job).compose(old -> {
            if (old.isPresent() && addsInformation(old.get(), view)) {
                return importJob(job, old.get(), view).compose(written -> readAndMigrate(names, attempt + 1));
            }
            if (old.isEmpty() || !awaitsOldLease(job, old.get(), view)) {
                migrated.add(job);
            }
            return Future.succeededFuture(view);
        });
    }

    private static boolean addsInformation(Format1Job old, View view) {
        Ledger imported = old.toLedger(view.clockMicros(), Map.of());
        return !StoredLedger.update(view.ledgerText(), ledger -> ledger.merge(imported))
                .equals(view.ledgerText());
    }

    private Future<View> importJob(String job, Format1Job old, View view) {
        return source.usedIds(job, view.clockMicros())
                .compose(used -> {
                    Ledger imported = old.toLedger(view.clockMicros(), completionTimes(used, view.clockMicros()));
                    String next = StoredLedger.update(view.ledgerText(), ledger -> ledger.merge(imported));
                    // No lock has the token "-", so only the ledger changes.
                    return store.write(
                            new Write(List.of(job), view.ledgerText(), next, "-", "", Duration.ZERO, Optional.empty()));
                })
                .onSuccess(written -> {
                    if (written.applied()) {
                        LOG.atInfo()
                                .addKeyValue("indexer", job)
                                .addKeyValue("store", name())
                                .log("imported the job's state from format 1");
                    }
                });
    }

    private Map<String, Long> completionTimes(Map<String, Duration> usedIds, long clock) {
        Map<String, Long> times = new HashMap<>();
        usedIds.forEach((hash, left) -> times.put(
                hash.substring(0, ID_KEY_DIGITS),
                clock - rememberIds.minus(left).toMillis() * 1000));
        return times;
    }

    private boolean awaitsOldLease(String job, Format1Job old, View view) {
        String holder = view.locks().get(0).owner();
        boolean live = !holder.isEmpty() && holder.equals(old.run().owner());
        if (live && reportedAsWaiting.add(job)) {
            LOG.atWarn()
                    .addKeyValue("indexer", job)
                    .addKeyValue("store", name())
                    .addKeyValue("holderOwner", holder)
                    .log("waiting for the lease of a format 1 node to end; stop or upgrade all nodes of that release");
        }
        return live;
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public Future<View> write(Write write) {
        return store.write(write);
    }

    @Override
    public boolean publishesEvents() {
        return store.publishesEvents();
    }

    @Override
    public Duration timeSinceDataLoss() {
        return store.timeSinceDataLoss();
    }

    @Override
    public Future<Duration> dataAge() {
        return store.dataAge();
    }

    @Override
    public Future<List<String>> namedSocketLocks() {
        return store.namedSocketLocks();
    }

    @Override
    public boolean isConfirmedDown() {
        return store.isConfirmedDown();
    }

    @Override
    public Future<Void> clearLapse(String name, Lapse seen) {
        return store.clearLapse(name, seen);
    }

    @Override
    public Future<List<String>> lapsedSocketLocks() {
        return store.lapsedSocketLocks();
    }

    @Override
    public Future<Void> deleteExpiredSocketLocks() {
        return store.deleteExpiredSocketLocks();
    }

    @Override
    public Future<Void> releaseSessionLocks(List<String> names, String ownerToken) {
        return store.releaseSessionLocks(names, ownerToken);
    }

    @Override
    public Future<Void> close() {
        return store.close();
    }
}
