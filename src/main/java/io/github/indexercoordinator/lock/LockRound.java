package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LedgerReader.Reading;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * With several stores, takes a run's locks in all of them before the run is recorded in any. A recorded run cannot be
 * removed from a ledger, so a run that was recorded in one store and then lost the race in the next would look like a
 * dead run.
 *
 * <p>All nodes lock the stores in the same order. One instance serves one {@link Attempt}, on the job's context.
 */
final class LockRound {
    /** The owner token that last took the locks. It shows other nodes that the holder is about to record its run. */
    private static final LedgerField<String> ACQUIRING =
            new LedgerField<>("acquiring", token -> JsonObject.of("run", token), json -> json.getString("run", ""));

    private final Race.Context race;

    /** For each store that has set the locks, its reply. */
    private final Map<LockStore, View> locked = new LinkedHashMap<>();

    private final Set<LockStore> failed;

    /** @param unwritable the stores that count as failed from the start */
    LockRound(Race.Context race, Set<LockStore> unwritable) {
        this.race = race;
        failed = new HashSet<>(unwritable);
    }

    /**
     * Whether another process has taken this job's lock in a store, and has neither recorded its run there nor given
     * up.
     */
    static boolean isUnderWay(String job, Reading reading) {
        return reading.obstacles().holders().stream()
                .filter(holder -> holder.name().equals(job) && holder.run().isEmpty())
                .anyMatch(holder -> reading.copies().values().stream()
                        .flatMap(copy -> copy.ledger().get(ACQUIRING).stream())
                        .anyMatch(token -> token.value().equals(holder.ownerToken())));
    }

    /** The given stores in write order, except for those in which a write of this round has failed. */
    List<LockStore> writable(Set<LockStore> stores) {
        return race.stores().inWriteOrder().stream()
                .filter(store -> stores.contains(store) && !failed.contains(store))
                .toList();
    }

    /**
     * Whether the run may be recorded, because all writable stores have set the locks. Always true for a resumed run,
     * and for a single store, which takes the locks and records the run in one write.
     */
    boolean isComplete(Set<LockStore> stores) {
        return race.stores().members().size() == 1
                || race.claim().inUse()
                || locked.keySet().containsAll(writable(stores));
    }

    /**
     * Takes the locks in one store after the other, and stops at a store that does not reply. Never fails.
     *
     * @return the views, updated by the replies; empty if a store has changed since it was read
     */
    Future<Optional<Map<LockStore, View>>> send(Map<LockStore, View> views, Reading reading) {
        Optional<LockStore> next = writable(views.keySet()).stream()
                .filter(store -> !locked.containsKey(store))
                .findFirst();
        if (next.isEmpty()) {
            return Future.succeededFuture(Optional.of(views));
        }
        LockStore store = next.get();
        Write write = hold(reading.copies().getOrDefault(store, Copy.NONE), reading.clock());
        return store.write(write).transform(reply -> {
            if (reply.failed()) {
                failed.add(store);
                return Future.succeededFuture(Optional.of(views));
            }
            View view = reply.result();
            if (!view.applied()) {
                return Future.succeededFuture(Optional.empty());
            }
            locked.put(store, view);
            Map<LockStore, View> updated = new LinkedHashMap<>(views);
            updated.put(store, view);
            return send(updated, reading);
        });
    }

    private Write hold(Copy copy, long clock) {
        String token = race.claim().token();
        Ledger next = copy.ledger().withNewest(ACQUIRING, clock, token);
        return Write.acquire(
                        race.terms().names(), copy, next, token, race.terms().ttl(), Optional.empty())
                .relyingOnRedis(RedisReliance.atGrant(race));
    }

    /**
     * Frees the locks that this round has taken. If that fails, the next attempt frees them, or they expire. Never
     * fails.
     */
    Future<?> undo() {
        List<Future<View>> writes = new ArrayList<>();
        locked.forEach((store, view) -> {
            Copy copy = Copy.of(view.ledgerText());
            writes.add(store.write(Write.release(
                    race.terms().names(), copy, copy.ledger(), race.claim().token(), Optional.empty())));
        });
        locked.clear();
        return Future.join(writes).otherwiseEmpty();
    }
}
