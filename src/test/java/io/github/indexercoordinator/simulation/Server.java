package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.lock.AbandonedRun;
import io.github.indexercoordinator.lock.LedgerJson;
import io.github.indexercoordinator.lock.LockStore.Lapse;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.lock.OwnerToken;
import io.github.indexercoordinator.store.memory.MemoryLockStore;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A simulated lock store server with its own clock. It can be down, frozen or read-only, and can lose data. */
final class Server {
    private static final int REMEMBERED = 16;

    final String name;
    final boolean publishesEvents;
    long downUntil;
    long frozenUntil;
    boolean readOnly;
    long startedAt = -1;
    long forgotAt = -1;
    /** When the server last lost data without a restart, as with FLUSHALL or eviction. */
    long flushedAt = -1;

    long jumpedAt = -1;
    long setForwardAt = -1;
    long snapshotAt = -Fleet.TTL;
    /** The events that were published again after the server had lost its record of them. */
    final Set<String> repeatedAfterLoss = new HashSet<>();
    /** How often each run event was published, by event name and owner token. */
    final Map<String, Integer> publishCounts = new HashMap<>();

    /** The fence and trigger id in each token's first event. */
    private final Map<String, String> identities = new HashMap<>();
    /** Tokens whose events disagree on the fence or the trigger id. */
    final Set<String> contradicted = new HashSet<>();
    /** Receives the job and the owner token whenever this server applies a revocation. */
    BiConsumer<String, String> onRevocation = (job, token) -> {};
    /** Receives the job and the run's id whenever this server stores an abandoned run. */
    BiConsumer<String, String> onAbandoned = (job, runId) -> {};

    private final World world;
    private final List<String> indexers;
    private final Consumer<LockEvent> subscribers;
    private final Deque<String> recentEvents = new ArrayDeque<>();
    /** The events whose record the server has lost. */
    final Set<String> lostEvents = new HashSet<>();

    private final double rate;
    private long offset;
    private MemoryLockStore memory;
    private Map<String, String> snapshot = Map.of();

    Server(String name, Fleet fleet, World world, List<String> indexers, Consumer<LockEvent> subscribers) {
        this.name = name;
        publishesEvents = name.startsWith("redis");
        memory = new MemoryLockStore(this::clock, fleet.mysqlGrants() && !publishesEvents);
        this.world = world;
        this.indexers = indexers;
        this.subscribers = subscribers;
        Dice dice = world.dice("clock of " + name);
        rate = 0.995 + dice.below(10_000) / 1e6;
        offset = dice.upTo(800 * MS) - 400 * MS;
    }

    boolean isResponding() {
        return downUntil <= world.now() && frozenUntil <= world.now();
    }

    long clock() {
        return 1_000_000_000L + (long) (world.now() * rate) + offset;
    }

    /** The time since the server last started, in µs. */
    long age() {
        return startedAt < 0 ? Long.MAX_VALUE / MS : world.now() - startedAt;
    }

    /** For how long the server has certainly kept all of its locks, in µs. */
    long dataAge() {
        return forgotAt < 0 ? age() : Math.min(age(), world.now() - forgotAt);
    }

    void clearLapse(String lock, Lapse seen) {
        world.trace("      clear the lapse of %s in %s", lock, name);
        var unused = memory.clearLapse(lock, seen);
    }

    void setClock(long by) {
        offset += by;
        jumpedAt = world.now();
        if (by > 0) {
            setForwardAt = world.now();
        }
    }

    View read(List<String> names) {
        return memory.read(names).result();
    }

    View write(Write write) {
        View view = memory.write(write).result();
        if (view.applied() && !write.newLedger().equals(write.expectedLedger())) {
            world.trace("      ledger of %s in %s: %s", write.names().get(0), name, write.newLedger());
            if (write.newLedger().contains("\"abandoned\"")) {
                AbandonedRun.newest(LedgerJson.parse(write.newLedger()))
                        .ifPresent(run -> onAbandoned.accept(write.names().get(0), run.runId()));
            }
        }
        if (view.applied() && OwnerToken.revoked(write.newOwner())) {
            onRevocation.accept(write.names().get(0), write.ownerToken());
        }
        if (view.applied() && publishesEvents) {
            write.event().ifPresent(this::publish);
        }
        return view;
    }

    /**
     * Publishes a run event, unless it was published recently. An event marked {@code onlyAfterLockWon} is published
     * only if the run's {@code lock-won} was.
     */
    void publish(LockEvent event) {
        String key = event.name() + " " + event.ownerToken();
        if (recentEvents.contains(key)
                || (event.onlyAfterLockWon() && !recentEvents.contains("lock-won " + event.ownerToken()))) {
            return;
        }
        if (lostEvents.contains(key)) {
            repeatedAfterLoss.add(key);
        }
        recentEvents.addFirst(key);
        if (recentEvents.size() > REMEMBERED) {
            recentEvents.removeLast();
        }
        publishCounts.merge(key, 1, Integer::sum);
        compareIdentity(event);
        world.trace("  told %s", key);
        subscribers.accept(event);
    }

    private void compareIdentity(LockEvent event) {
        JsonObject json = new JsonObject(event.json());
        if (json.containsKey("fence")) {
            String identity = json.getLong("fence") + " " + json.getString("triggerId");
            if (!identities
                    .computeIfAbsent(event.ownerToken(), token -> identity)
                    .equals(identity)) {
                contradicted.add(event.ownerToken());
            }
        }
    }

    void keepSnapshot() {
        Map<String, String> ledgers = new HashMap<>();
        indexers.forEach(indexer -> ledgers.put(indexer, read(List.of(indexer)).ledgerText()));
        snapshot = ledgers;
        snapshotAt = world.now();
    }

    /** Loses all data, or reverts to the ledgers of the last snapshot if {@code all} is false. */
    void forget(boolean all) {
        forgotAt = world.now();
        lostEvents.addAll(recentEvents);
        recentEvents.clear();
        memory = new MemoryLockStore(this::clock);
        if (!all) {
            snapshot.forEach((indexer, ledger) -> {
                var unused =
                        memory.write(new Write(List.of(indexer), "", ledger, "-", "", Duration.ZERO, Optional.empty()));
            });
        }
    }
}
