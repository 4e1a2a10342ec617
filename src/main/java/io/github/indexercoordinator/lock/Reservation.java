package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Holds back new job runs while a deployment or a job waits for their locks. A reservation is a lock that runs read but
 * never take. It expires by itself and can only delay a run, so mutual exclusion does not depend on it. Use an instance
 * from one context.
 */
public final class Reservation {
    /** The name of the reservation that holds back every job. No job or group can have this name. */
    public static final String FLEET = "#reserved";

    private static final int MAX_WRITES = 3;

    private static final LedgerField<Suspensions.Period> PERIOD = new LedgerField<>(
            "period",
            period -> JsonObject.of(
                    "since",
                    period.start().toEpochMilli(),
                    "until",
                    period.end().toEpochMilli()),
            json -> Suspensions.Period.ofMillis(json.getLong("since"), json.getLong("until")));

    private final LockStores stores;
    private final List<String> names;
    private final String owner;

    /** Requests are sent one at a time, so that a late renewal cannot undo {@link #free}. */
    private Future<?> lastRequest = Future.succeededFuture();

    private Reservation(LockStores stores, List<String> names, String owner) {
        this.stores = stores;
        this.names = names;
        this.owner = owner;
    }

    /** The reservation of a deployment. The owner is a token that no run uses. */
    public static Reservation ofFleet(LockStores stores, String owner) {
        return new Reservation(stores, List.of(FLEET), owner);
    }

    /** The reservation of a job's groups, which is the same on every node. The job must have a group. */
    public static Reservation ofGroups(LockStores stores, IndexerSettings job) {
        return new Reservation(stores, groupNames(job), ownerFor(job.id()));
    }

    /** The locks that hold back a job's new runs although it does not take them. */
    public static List<String> yieldedToBy(IndexerSettings job) {
        List<String> names = new ArrayList<>(List.of(Deployment.LOCK, FLEET));
        names.addAll(groupNames(job));
        groupYieldedToBy(job).map(IndexerSettings::lockName).ifPresent(names::add);
        return names;
    }

    /**
     * The group {@code all}, if the job is in other groups but not in that one. A run with {@code group: all} holds
     * only the groups that existed when it started, so a job in a newer group must not start while the lock on
     * {@code all} is held.
     */
    public static Optional<String> groupYieldedToBy(IndexerSettings job) {
        return Optional.of("all")
                .filter(all -> !job.groups().isEmpty() && !job.groups().contains(all));
    }

    private static List<String> groupNames(IndexerSettings job) {
        return job.groups().stream().map(group -> FLEET + "." + group).toList();
    }

    static boolean isReservation(String name) {
        return name.startsWith(FLEET);
    }

    /** The owner token of this job's own reservations, which do not hold the job back. */
    static String ownerFor(String job) {
        return "waiting:" + TriggerRequest.key(job);
    }

    /** The last period in which the reservation with this ledger was in force. */
    public static Optional<Suspensions.Period> period(Ledger ledger) {
        return ledger.get(PERIOD).map(LedgerField.Tagged::value);
    }

    /**
     * Takes or renews the reservation. Stops at the first store in which another waiter holds it, so that two waiters
     * cannot block each other. Never fails.
     *
     * @return false if another waiter holds the reservation, or if repeated writes to a store have conflicted
     */
    public Future<Boolean> hold(Duration ttl) {
        Future<Boolean> held = lastRequest.transform(previous -> Future.succeededFuture(true));
        for (LockStore store : stores.inWriteOrder()) {
            held = held.compose(ours ->
                    ours ? write(store, view -> holding(view, ttl)).otherwise(true) : Future.succeededFuture(false));
        }
        lastRequest = held;
        return held;
    }

    private Write holding(View view, Duration ttl) {
        Copy copy = Copy.of(view.ledgerText());
        Instant now = Instant.ofEpochMilli(view.clockMicros() / 1000);
        Instant since = period(copy.ledger())
                .filter(current -> !current.end().isBefore(now))
                .map(Suspensions.Period::start)
                .orElse(now);
        Ledger next =
                copy.ledger().withNewest(PERIOD, view.clockMicros(), new Suspensions.Period(since, now.plus(ttl)));
        return Write.acquire(names, copy, next, owner, ttl, Optional.empty());
    }

    /** Ends the reservation. In a store that is down, it expires. Never fails. */
    public Future<Void> free() {
        Future<Void> freed = lastRequest
                .transform(previous -> Future.join(stores.inWriteOrder().stream()
                        .map(store -> write(store, this::freeing))
                        .toList()))
                .otherwiseEmpty()
                .mapEmpty();
        lastRequest = freed;
        return freed;
    }

    private Write freeing(View view) {
        return new Write(names, view.ledgerText(), view.ledgerText(), owner, "", Duration.ZERO, Optional.empty());
    }

    private Future<Boolean> write(LockStore store, Function<View, Write> change) {
        return store.read(names).compose(view -> write(store, change, view, MAX_WRITES));
    }

    private Future<Boolean> write(LockStore store, Function<View, Write> change, View view, int writesLeft) {
        Write write = change.apply(view);
        if (writesLeft == 0 || (write.acquires() && view.locks().stream().anyMatch(lock -> lock.heldByOther(owner)))) {
            return Future.succeededFuture(false);
        }
        return store.write(write)
                .compose(after ->
                        after.applied() ? Future.succeededFuture(true) : write(store, change, after, writesLeft - 1));
    }
}
