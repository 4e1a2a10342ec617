package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.PublishedEvent;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A server that stores locks and ledgers: Redis, MySQL, or this process's memory. A store only reads and conditionally
 * writes. It never decides who may run, and never waits for a lock.
 *
 * <p>A <em>lock</em> is a name with an owner token and a TTL. External programs may set it too. A <em>ledger</em> is a
 * job's stored {@link Ledger}, which the server compares as text. Reads and writes take a list of lock names. The first
 * is the job's own lock and also selects the ledger. The others, such as the locks of the job's groups, are held
 * together with it.
 *
 * <p>The ledger and the locks are read and written atomically. MySQL also takes a {@code GET_LOCK} for each lock, to
 * exclude external programs that use that function. This is a separate step, and the write is undone if the step fails.
 * A renewal that is refused for this reason keeps its locks, because its run has not stopped yet.
 *
 * <p>Where MySQL {@linkplain LockStores#grantor grants the locks}, it does not free a lock that expires while its run
 * {@linkplain Write#reliesOnRedis relies on Redis}. Such a lock has <em>lapsed</em>, and keeps its owner until
 * {@link #clearLapse} or a release frees it.
 *
 * <p>A failed future means that the store is down: <b>a failed write may have been applied, or may still be applied
 * later</b>. Methods may be called from any thread, and their futures complete on the caller's context.
 * {@code LockStoreContract} tests an implementation.
 */
public interface LockStore {
    /** The {@link #timeSinceDataLoss} of a store that is not known to have lost data. */
    Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    /**
     * The minimum time for which a store keeps the ledger of a {@linkplain #namedSocketLocks named socket lock} after
     * its release. It is well above the default command timeouts, so that a repeated write still finds its own result.
     */
    Duration SOCKET_LOCK_LEDGER_RETENTION = Duration.ofSeconds(20);

    /** The store's name in events and metrics, such as {@code redis}. */
    String name();

    /**
     * Reads these locks, the ledger of the first, and the store's clock. It changes no lock. It may first import into
     * the ledger state that is stored outside it, such as data of the older format 1.
     */
    Future<View> read(List<String> names);

    /**
     * Reads many jobs, each as {@code read(List.of(name))} does, in as few requests as the store allows. The caller
     * limits the number of names, and passes each only once.
     *
     * @return one result for each name, in the same order. One can fail while the others succeed.
     */
    default List<Future<View>> readEach(List<String> names) {
        return names.stream().map(name -> read(List.of(name))).toList();
    }

    /**
     * Changes a ledger and its locks in one compare-and-set. A conflict is not a failure: the write has no effect, and
     * the result is not {@linkplain View#applied applied}.
     *
     * @return the state after the write, or the state that caused the conflict
     */
    Future<View> write(Write write);

    /**
     * Whether the store publishes the {@linkplain Write#event event of a write} and adds it to the history. Redis does,
     * although it stores the events of named socket locks without publishing them. For the other stores, the caller
     * publishes.
     */
    default boolean publishesEvents() {
        return false;
    }

    /**
     * How long ago the store is known to have restarted without its data, or to have moved to a different server. A lost
     * lock can stay in use for one TTL, so the caller acquires no new lock here until that much time has passed.
     * Sends no request.
     */
    default Duration timeSinceDataLoss() {
        return FOREVER;
    }

    /**
     * Asks the store for how long it has certainly kept all of its locks. In contrast to {@link #timeSinceDataLoss},
     * this also notices a flush, and cannot tell one from a store that the fleet has only just begun to use.
     */
    default Future<Duration> dataAge() {
        return Future.succeededFuture(timeSinceDataLoss());
    }

    /** Whether the connection is lost, and an attempt to restore it has failed too. Sends no request. */
    default boolean isConfirmedDown() {
        return false;
    }

    /** Frees a lapsed lock, unless it has been taken or renewed since this lapse was read. */
    default Future<Void> clearLapse(String name, Lapse seen) {
        return Future.succeededFuture();
    }

    /** Lists the {@linkplain #namedSocketLocks named socket locks} that have lapsed. */
    default Future<List<String>> lapsedSocketLocks() {
        return Future.succeededFuture(List.of());
    }

    /**
     * Lists the named socket locks that are held. A program takes such a lock through the local socket under a name of
     * its own choice, such as {@code app_lock:report}, so the configuration cannot list them. The result may include
     * locks that are no longer held.
     */
    default Future<List<String>> namedSocketLocks() {
        return Future.succeededFuture(List.of());
    }

    /**
     * Deletes the data of named socket locks that have been free for {@link #SOCKET_LOCK_LEDGER_RETENTION}. A node with
     * a local socket calls this periodically. MySQL's rows and Redis's records of leases do not expire.
     */
    default Future<Void> deleteExpiredSocketLocks() {
        return Future.succeededFuture();
    }

    /**
     * Releases the part of these locks that is tied to this process's connection, which is MySQL's {@code GET_LOCK}.
     * The locks keep their owner token and TTL. It is used when locks are left to expire, because a {@code GET_LOCK}
     * has no TTL and would keep external programs out. A lock that has passed to another token is not affected.
     */
    default Future<Void> releaseSessionLocks(List<String> names, String ownerToken) {
        return Future.succeededFuture();
    }

    /** Closes the connections. Locks keep their owner token and TTL. Never fails. */
    Future<Void> close();

    /**
     * A compare-and-set of one ledger and its locks. It applies only if the stored ledger still equals {@code
     * expectedLedger}. Its effect on the locks depends on {@code newOwner}:
     *
     * <ul>
     *   <li>The same as {@code ownerToken}: acquires or renews all locks for {@code ttl}. If another owner has any of
     *     them, the write is a conflict.
     *   <li>Empty: releases those locks that {@code ownerToken} holds. If it holds none, only the ledger changes.
     *   <li>Anything else: gives those locks that {@code ownerToken} holds to the new owner, with their remaining TTL.
     *     This is how a run is revoked.
     * </ul>
     *
     * @param names the job's own lock, followed by the locks that are held with it
     * @param expectedLedger the exact text that was read; empty if there was no ledger
     * @param newLedger the text to store
     * @param event published if the write applies, and only once if the write is repeated
     * @param reliesOnRedis whether the run may continue on Redis after these locks have expired in MySQL
     */
    record Write(
            List<String> names,
            String expectedLedger,
            String newLedger,
            String ownerToken,
            String newOwner,
            Duration ttl,
            Optional<LockEvent> event,
            boolean reliesOnRedis) {
        public Write {
            names = List.copyOf(names);
        }

        /** A write whose locks simply expire. */
        public Write(
                List<String> names,
                String expectedLedger,
                String newLedger,
                String ownerToken,
                String newOwner,
                Duration ttl,
                Optional<LockEvent> event) {
            this(names, expectedLedger, newLedger, ownerToken, newOwner, ttl, event, false);
        }

        public Write relyingOnRedis(boolean relies) {
            return new Write(names, expectedLedger, newLedger, ownerToken, newOwner, ttl, event, relies);
        }

        /** Acquires or renews the locks. */
        static Write acquire(
                List<String> names, Copy copy, Ledger next, String token, Duration ttl, Optional<LockEvent> event) {
            return new Write(names, copy.text(), copy.textOf(next), token, token, ttl, event);
        }

        /** Stores the ledger, and releases those locks that the token holds. */
        static Write release(List<String> names, Copy copy, Ledger next, String token, Optional<LockEvent> event) {
            return new Write(names, copy.text(), copy.textOf(next), token, "", Duration.ZERO, event);
        }

        /** Whether this write acquires or renews the locks. */
        public boolean acquires() {
            return newOwner.equals(ownerToken);
        }
    }

    /**
     * The state of one ledger and its locks, as a store returned it.
     *
     * @param applied whether this is the reply to a write that was applied
     * @param clockMicros the store's clock, since 1970
     * @param ledgerText empty if there is no ledger
     * @param locks in the order of the requested names
     */
    record View(boolean applied, long clockMicros, String ledgerText, List<Lock> locks) {
        public View {
            locks = List.copyOf(locks);
        }
    }

    /**
     * The state of one lock.
     *
     * @param owner the owner token, cut to 200 characters; empty if the lock is free. If an external holder has no
     *     token, a description in parentheses.
     * @param remainingTtl empty if the lock is free or never expires; negative if it has lapsed
     */
    record Lock(String owner, Optional<Duration> remainingTtl, Optional<Lapse> lapse) {
        public static final Lock FREE = new Lock("", Optional.empty());

        public Lock(String owner, Optional<Duration> remainingTtl) {
            this(owner, remainingTtl, Optional.empty());
        }

        /** A lock that has lapsed, as it appears at this time of the store's clock. */
        public static Lock lapsed(String owner, Lapse lapse, long clockMicros) {
            Duration left = Duration.ofNanos(1000 * (lapse.expiredAtMicros() - clockMicros) - 1);
            return new Lock(owner, Optional.of(left), Optional.of(lapse));
        }

        boolean heldByOther(String token) {
            return !owner.isEmpty() && !owner.equals(token);
        }
    }

    /**
     * The expiry of a lock whose run may continue on Redis.
     *
     * @param expiredAtMicros by the store's clock. Every renewal changes it.
     * @param ttl the TTL of that run; empty if the store does not know it
     */
    record Lapse(long expiredAtMicros, Optional<Duration> ttl) {}

    /**
     * An event that a store publishes atomically with the write that makes it true.
     *
     * @param ownerToken identifies the run
     * @param name {@code lock-won}, {@code released} or {@code lock-revoked}
     * @param json the event as subscribers receive it
     * @param onlyAfterLockWon whether to publish it only if this store has published the run's {@code lock-won}
     * @param forRecord a run's start or end as objects, so that a store need not parse {@code json} for the job's record
     */
    record LockEvent(
            String ownerToken,
            String job,
            String name,
            String json,
            boolean onlyAfterLockWon,
            Optional<PublishedEvent> forRecord) {
        /** An event that adds nothing to the job's record. */
        public LockEvent(String ownerToken, String job, String name, String json, boolean onlyAfterLockWon) {
            this(ownerToken, job, name, json, onlyAfterLockWon, Optional.empty());
        }
    }
}
