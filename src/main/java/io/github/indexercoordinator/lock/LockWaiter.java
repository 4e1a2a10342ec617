package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Prevents the starvation of a waiter by a process that releases a lock and immediately takes it again.
 *
 * <p>The oldest waiter keeps a short-lived reservation in the ledger, and younger requests leave the free lock to it.
 * The next grant voids the reservation. A reservation can only delay a grant, so mutual exclusion does not depend on
 * it. One instance serves one request, on one context.
 */
public final class LockWaiter {
    /** The lifetime of a reservation, and the longest time for which a request leaves a free lock to other waiters. */
    public static final Duration RESERVATION_TTL = Duration.ofSeconds(2);

    private static final int MAX_WRITES = 5;
    // No lock has this token, so the write changes only the ledger. An empty new owner would count as a release.
    private static final String TOKEN = "(waiter)";
    private static final String NEW_OWNER = "(unchanged)";

    private static final LedgerField<Reservation> RESERVATION = new LedgerField<>(
            "waiter",
            value -> JsonObject.of("since", value.since(), "until", value.until()),
            json -> new Reservation(json.getLong("since"), json.getLong("until")));

    private final LockStores stores;
    private final Duration ttl;
    private long waitingSince = Long.MAX_VALUE;
    private @Nullable Duration yieldingSince;

    /** Both times are microseconds since 1970, by a store's clock. */
    private record Reservation(long since, long until) {}

    /** @param ttl the lock's TTL, from which the stores derive how long they keep its ledger */
    public LockWaiter(LockStores stores, Duration ttl) {
        this.stores = stores;
        this.ttl = ttl;
    }

    /** Decides as {@link Decision#exec} does, but waits while the lock is reserved for an older request. */
    public Answer decide(Ledger ledger, LockObservation locks, RunInfo info, String token) {
        waitingSince = Math.min(waitingSince, locks.clockMicros());
        Answer answer = Decision.exec(ledger, locks, info, token);
        if (!answer.granted()
                || ledger.last().ownerToken().equals(token)
                || !reservedForOlder(ledger, locks.clockMicros())) {
            yieldingSince = null;
            return answer;
        }
        if (yieldingSince == null) {
            yieldingSince = locks.readAt();
        }
        boolean yieldedEnough = locks.readAt().minus(yieldingSince).compareTo(RESERVATION_TTL) >= 0;
        return yieldedEnough ? answer : new Answer(Decision.Kind.WAITS, ledger, /* mustBeStored= */ false, List.of());
    }

    /** Whether the last decision found the lock free but reserved. */
    public boolean yielding() {
        return yieldingSince != null;
    }

    /**
     * Tries to store this request's reservation in each of these ledgers, in every store. A ledger is skipped if an
     * older waiter has reserved it, or if its last run is a job run. Never fails.
     *
     * @param remainingWait how much longer this request will wait
     * @return whether at least one reservation was stored
     */
    public Future<Boolean> reserve(List<String> ledgers, Duration remainingWait) {
        Duration lifetime = Collections.min(List.of(remainingWait, RESERVATION_TTL));
        List<Future<Boolean>> attempts = new ArrayList<>();
        for (String name : ledgers) {
            for (LockStore store : stores.inWriteOrder()) {
                attempts.add(
                        store.read(List.of(name)).compose(view -> reserve(store, name, view, lifetime, MAX_WRITES)));
            }
        }
        // The first success is enough: a store that is down must not slow the waiter down.
        return Future.any(attempts).map(true).otherwise(false);
    }

    private Future<Boolean> reserve(LockStore store, String name, View view, Duration lifetime, int writesLeft) {
        Copy copy = Copy.of(view.ledgerText());
        Ledger ledger = copy.ledger();
        boolean usedByJob = ledger.last().info().kind() == RunKind.JOB; // job runs ignore these reservations
        if (writesLeft == 0 || copy.fault().isPresent() || usedByJob || reservedForOlder(ledger, view.clockMicros())) {
            return Future.failedFuture("not reserved");
        }
        Reservation reservation = new Reservation(waitingSince, view.clockMicros() + lifetime.toNanos() / 1000);
        String next = copy.textOf(ledger.with(RESERVATION, ledger.fence(), reservation));
        return store.write(new Write(List.of(name), copy.text(), next, TOKEN, NEW_OWNER, ttl, Optional.empty()))
                .compose(after -> after.applied()
                        ? Future.succeededFuture(true)
                        : reserve(store, name, after, lifetime, writesLeft - 1));
    }

    private boolean reservedForOlder(Ledger ledger, long clock) {
        return ledger.get(RESERVATION, ledger.fence())
                .filter(other -> other.since() < waitingSince && other.until() > clock)
                .isPresent();
    }
}
