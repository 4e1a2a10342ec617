package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Renews and releases the locks that a {@link Race} has acquired. Each heartbeat writes the locks and the ledger to
 * every store, so a store that was down or lost its data gets them again. Where MySQL grants the locks, the lease in
 * Redis counts only while the run {@linkplain RedisReliance relies on it}.
 *
 * <p>The lease is lost when it is revoked, when too few stores have renewed it in time, or when another owner is known
 * to be alive or to have replaced it. A lock that an ended run has left in one store does not count as a live owner.
 *
 * <p>The caller must stop the work when the lease is lost, and may call {@link #release} only after all of the run's
 * processes have exited. Used from the job's context, on which the listener is called.
 */
public final class Lease {
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final int MAX_JITTER_MICROS = 5_000;

    private final LockTerms lockTerms;
    private final Grant grant;
    private final LockStores stores;
    private final LedgerMemory memory;
    private final Timers timers;
    private final BootClock clock;
    private final RandomGenerator random;
    private final Listener listener;
    private final RedisReliance reliance;
    private final List<StoreLease> parts = new ArrayList<>();
    /** The merge of all ledgers that the stores have returned since the grant. */
    private Ledger mergedLedger;

    private Timers.@Nullable Timer deadline;
    private boolean lost;

    /** How long before its end the lease counts as lost. */
    private Duration stopTime;

    /** When renewal stopped, by the boot clock. */
    private @Nullable Duration stoppedAt;

    private boolean resultStored;
    private boolean leftToExpire;

    /** Receives the renewals and the loss of a lease. */
    public interface Listener {
        /**
         * Called before a renewal is sent to this store.
         *
         * @return a callback that runs when the store has replied, or the request has failed
         */
        default Runnable renewing(String store) {
            return () -> {};
        }

        /** The lease is now valid until this time of the boot clock. */
        void renewed(Duration until);

        /**
         * The work must stop now, so that it has exited when the lease ends. Called at most once, unless
         * {@link Lease#resume} restarts the heartbeats.
         */
        void lost(Loss reason);

        /**
         * Whether revoked locks are still renewed. This is for work that cannot be forced to stop within a time limit.
         */
        default boolean keepsRevokedLocks() {
            return false;
        }

        /** Called instead of {@link #lost} for a revocation whose locks are kept. May be called more than once. */
        default void revoked() {}
    }

    /** Why a lease was lost. The names are public: they appear as the {@code cause} of {@code lock-lost}. */
    public enum Loss {
        /** This process did not renew in time: it was stopped, suspended or starved of CPU. */
        EXPIRED,
        /** Another owner has the lock. */
        TAKEN,
        /** An operator has revoked the lock. */
        REVOKED,
        /** The lock had disappeared, and another run has held it since. */
        MISSING,
        /** Too few stores confirmed a renewal in time. */
        STORES_SILENT
    }

    /** The lease in one store. */
    private static final class StoreLease {
        private final LockStore store;
        private final SecondHolderWatch otherOwners;
        private Copy copy;
        private @Nullable Duration end;
        private Timers.@Nullable Timer next;
        private boolean awaitingReply;
        private boolean lastWriteFailed;

        /** Whether the store keeps the locks for this run after a revocation, until its processes have exited. */
        private boolean revoked;

        StoreLease(LockStore store, Copy copy, @Nullable Duration end, Duration commandTimeout) {
            this.store = store;
            otherOwners = new SecondHolderWatch(commandTimeout);
            this.copy = copy;
            this.end = end;
        }
    }

    /** Creates a lease, which sends no heartbeat until {@link #start} is called. */
    public Lease(
            LockTerms lockTerms,
            Grant grant,
            LockStores stores,
            LedgerMemory memory,
            Timers timers,
            BootClock clock,
            RandomGenerator random,
            Listener listener) {
        this.lockTerms = lockTerms;
        this.grant = grant;
        this.stores = stores;
        this.memory = memory;
        this.timers = timers;
        this.clock = clock;
        this.random = random;
        this.listener = listener;
        this.mergedLedger = memory.ledger();
        reliance = new RedisReliance(stores, lockTerms, grant.reliesOnRedis());
        stopTime = lockTerms.stopTime();
        stores.inWriteOrder()
                .forEach(store -> parts.add(new StoreLease(
                        store,
                        grant.copies().getOrDefault(store, Copy.NONE),
                        grant.leaseEnds().get(store),
                        stores.longestTimeout())));
    }

    /** The end of the lease, by the boot clock. The work must have exited by then. */
    public Duration validUntil() {
        return stores.leaseEnd(leaseEnds(), lockTerms);
    }

    /**
     * Whether the lease is so close to its end that the run's result must be stored now. After the lock has expired,
     * another node would repeat a run without a stored result. The margin allows for a few requests that time out.
     */
    public boolean isAboutToEnd() {
        Duration margin = Collections.min(
                List.of(stores.longestTimeout().multipliedBy(5), lockTerms.ttl().dividedBy(2)));
        return clock.now().plus(margin).compareTo(validUntil()) >= 0;
    }

    /** The stores that hold the locks now, by name. */
    public List<String> heldIn() {
        return stores.names(
                parts.stream().filter(this::holds).map(part -> part.store).toList());
    }

    private Map<LockStore, Duration> leaseEnds() {
        Map<LockStore, Duration> ends = new HashMap<>();
        for (StoreLease part : parts) {
            if (part.end != null && reliance.counts(part.store)) {
                ends.put(part.store, part.end);
            }
        }
        return ends;
    }

    /** Starts the heartbeats. */
    public void start() {
        parts.forEach(part -> renewIn(part, part.end == null ? RETRY : untilHeartbeat(part.end)));
        stores.keeper()
                .filter(grant.leaseEnds()::containsKey)
                .ifPresent(redis -> onRedisRenewed(memory.storeClockMicros(clock.now())));
        scheduleDeadline();
    }

    /** Renews without waiting for the next heartbeat, because a store has gone down or may have lost the locks. */
    public void renewNow() {
        parts.stream().filter(part -> !part.awaitingReply).forEach(part -> renewIn(part, Duration.ZERO));
    }

    /**
     * The delay until the next heartbeat. If the last write took longer than a command timeout, as when it waited in
     * this node's queue, its duration is deducted, because it has already used up part of the lease.
     */
    private Duration untilHeartbeat(Duration leaseEnd) {
        Duration took = clock.now().minus(leaseEnd.minus(lockTerms.lease()));
        return took.compareTo(stores.longestTimeout()) <= 0
                ? lockTerms.heartbeat()
                : Collections.max(List.of(Duration.ZERO, lockTerms.heartbeat().minus(took)));
    }

    private void renewIn(StoreLease part, Duration delay) {
        if (part.next != null) {
            part.next.cancel();
        }
        part.next = timers.after(delay, () -> renew(part));
    }

    private void renew(StoreLease part) {
        // If this process was suspended, the guard has already killed the work, whatever the stores reply.
        loseIfDue();
        if (isStopped() || part.awaitingReply || (part.revoked && lost)) {
            return;
        }
        part.awaitingReply = true;
        Duration sent = clock.now();
        Copy base = baseForWrite(part);
        Ledger next = base.ledger().merge(mergedLedger);
        Write write = Write.acquire(lockTerms.names(), base, next, tokenIn(part), lockTerms.ttl(), Optional.empty())
                .relyingOnRedis(reliance.statement());
        Runnable onReply = listener.renewing(part.store.name());
        send(part, write).onComplete(answer -> {
            onReply.run();
            part.awaitingReply = false;
            part.lastWriteFailed = answer.failed();
            if (!isStopped()) {
                renewed(part, sent, write, base.after(write, next), answer);
            }
        });
    }

    /**
     * Sends a renewal. Revoked locks are read first, because the write would take them again if an operator had freed
     * them.
     */
    private Future<View> send(StoreLease part, Write write) {
        if (!part.revoked) {
            return part.store.write(write);
        }
        return part.store
                .read(lockTerms.names())
                .compose(view -> hasAllLocks(part, view) && !isStopped()
                        ? part.store.write(write)
                        : Future.succeededFuture(view));
    }

    private String tokenIn(StoreLease part) {
        return part.revoked ? revokedToken() : grant.run().ownerToken();
    }

    private boolean hasAllLocks(StoreLease part, View view) {
        return view.locks().stream().allMatch(lock -> lock.owner().equals(tokenIn(part)));
    }

    private Copy baseForWrite(StoreLease part) {
        return part.copy.withUnknownFieldsOfNewest(
                parts.stream().map(each -> each.copy).toList());
    }

    private void renewed(StoreLease part, Duration sent, Write write, Copy written, AsyncResult<View> answer) {
        if (answer.failed()) {
            part.otherOwners.reset();
            renewIn(part, RETRY);
            if (reliance.isOutdated()) {
                renewInMysqlNow();
            }
        } else if (answer.result().applied()) {
            part.end = sent.plus(lockTerms.lease());
            recordCopy(part, written);
            boolean restates = isGrantor(part) && reliance.stored(write.reliesOnRedis());
            renewIn(part, restates ? Duration.ZERO : untilHeartbeat(sent.plus(lockTerms.lease())));
            if (!isGrantor(part)) {
                onRedisRenewed(answer.result().clockMicros());
            }
            scheduleDeadline();
            listener.renewed(validUntil());
        } else {
            refused(part, answer.result());
        }
    }

    private boolean isGrantor(StoreLease part) {
        return stores.grantor().filter(part.store::equals).isPresent();
    }

    private void onRedisRenewed(long clockMicros) {
        if (reliance.renewedInRedis()) {
            remember(RedisReliance.markReturn(mergedLedger, clockMicros));
            renewInMysqlNow();
        }
    }

    /** Leaves a write that has failed to its own retry. */
    private void renewInMysqlNow() {
        parts.stream()
                .filter(part -> isGrantor(part) && !part.awaitingReply && !part.lastWriteFailed)
                .forEach(part -> renewIn(part, Duration.ZERO));
    }

    private void refused(StoreLease part, View reply) {
        Copy copy = Copy.of(reply.ledgerText());
        noteRefusal(part, copy.ledger(), reply);
        RefusedRenewal refusal =
                new RefusedRenewal(grant.run(), reply.locks(), copy, holds(part), survivesWithout(part));
        List<LockStore.Lock> others = refusal.locksOfOthers();
        if (!lost && listener.keepsRevokedLocks() && refusal.allowsKeepingRevokedLocks()) {
            recordCopy(part, copy);
            renewIn(part, others.isEmpty() || refusal.hasAllLocks() ? jitter() : RETRY);
            listener.revoked();
            return;
        }
        Optional<String> secondHolder = part.otherOwners.liveOwner(others, reply.clockMicros(), clock.now());
        secondHolder.ifPresent(
                owner -> remember(Overlap.record(mergedLedger, grant.run(), owner, reply.clockMicros())));
        Optional<Loss> loss = refusal.loss(secondHolder.isPresent());
        if (loss.isPresent()) {
            lose(clock.now().compareTo(validUntil()) >= 0 ? Loss.EXPIRED : loss.get());
            return;
        }
        recordCopy(part, copy);
        if (refusal.isDisplaced()) {
            stopRelyingOn(part);
        }
        renewIn(part, others.isEmpty() ? jitter() : RETRY);
    }

    private Duration jitter() {
        return Duration.ofNanos(1000L * random.nextInt(MAX_JITTER_MICROS));
    }

    private boolean holds(StoreLease part) {
        return part.end != null && part.end.compareTo(clock.now()) > 0;
    }

    private boolean survivesWithout(StoreLease part) {
        Map<LockStore, Duration> rest = leaseEnds();
        rest.remove(part.store);
        return stores.leaseEnd(rest, lockTerms).minus(stopTime).compareTo(clock.now()) > 0;
    }

    private void stopRelyingOn(StoreLease part) {
        if (holds(part)) {
            part.end = null;
            scheduleDeadline();
            listener.renewed(validUntil());
        }
    }

    /**
     * Records an {@link Overlap} between this run and a store's last run, if there is one, before a write replaces
     * either of them.
     */
    private void noteOverlap(Ledger stored, long storeClockMicros) {
        Duration now = clock.now();
        Duration aliveUntil = Collections.min(List.of(stoppedAt == null ? now : stoppedAt, validUntil()));
        long aliveUntilMs = storeClockMicros / 1000 - now.minus(aliveUntil).toMillis();
        remember(Overlap.recordIfStartedDuring(
                mergedLedger, grant.run(), aliveUntilMs, stored.last(), storeClockMicros));
        boolean endWasKnown = grant.previousRun().info().endedAtMillis() > 0
                && stored.fence() <= grant.previousRun().fence();
        if (!endWasKnown) {
            LastRun own = grant.run().execEnded(RunOutcome.NONE, aliveUntilMs);
            remember(Overlap.recordIfCompletedDuring(mergedLedger, stored.last(), own, storeClockMicros));
        }
    }

    private void remember(Ledger more) {
        mergedLedger = more;
        memory.learn(more);
    }

    private void noteRefusal(StoreLease part, Ledger stored, View reply) {
        List<String> owners = reply.locks().stream().map(LockStore.Lock::owner).toList();
        part.revoked = owners.contains(revokedToken());
        memory.learn(stored); // Remember a revocation, so that the run is not recorded as abandoned.
        if (Overlap.hasRun(stored.last(), owners)) {
            noteOverlap(stored, reply.clockMicros());
        }
    }

    private String revokedToken() {
        return OwnerToken.REVOKED + grant.run().ownerToken();
    }

    private void recordCopy(StoreLease part, Copy stored) {
        part.copy = stored;
        mergedLedger = mergedLedger.merge(stored.ledger());
        memory.learn(stored.ledger());
        memory.confirm(stored.ledger().fence(), clock.now());
    }

    /** Schedules the loss of the lease, early enough for the work to be killed before the lease ends. */
    private void scheduleDeadline() {
        if (deadline != null) {
            deadline.cancel();
        }
        deadline = timers.after(validUntil().minus(stopTime).minus(clock.now()), () -> {
            loseIfDue();
            if (!lost && !isStopped()) {
                scheduleDeadline(); // The boot clock is coarser than the timer.
            }
        });
    }

    private void loseIfDue() {
        Duration now = clock.now();
        if (!lost && !isStopped() && now.compareTo(validUntil().minus(stopTime)) >= 0) {
            boolean storesDown = now.compareTo(validUntil()) < 0
                    && parts.stream().anyMatch(part -> part.awaitingReply || part.lastWriteFailed);
            lose(storesDown ? Loss.STORES_SILENT : Loss.EXPIRED);
        }
    }

    private void lose(Loss reason) {
        if (!lost) {
            lost = true;
            listener.lost(reason);
        }
    }

    /**
     * Records the end of the run and releases the locks. Call this only after all of the run's processes have exited.
     * After {@link #letExpire}, it only records the end.
     *
     * <p>The future completes when a quorum of the stores has applied the write, or one TTL after the lease has ended.
     * A store that is down receives the write later.
     *
     * @param end applies the run's end to a ledger
     * @param released the event to publish with the write. It is omitted if the stores did not publish
     *     {@code lock-won}, which must come first.
     * @return whether every store that publishes events has published the event
     */
    public Future<Boolean> release(UnaryOperator<Ledger> end, LockEvent released) {
        stop();
        Release release = new Release(end, validUntil().plus(lockTerms.ttl()));
        Set<LockStore> published = new HashSet<>();
        Future<?> writes = Future.succeededFuture();
        for (StoreLease part : parts) {
            Optional<LockEvent> event =
                    part.store.publishesEvents() && grant.lockWonPublished() ? Optional.of(released) : Optional.empty();
            writes = writes.compose(before -> release.writeTo(part, event).onSuccess(has -> {
                if (has && event.isPresent()) {
                    published.add(part.store);
                }
            }));
        }
        return writes.compose(all -> release.written.future()).map(written -> stores.allPublished(published));
    }

    /**
     * Whether a quorum of the stores has applied the {@link #release}. After a long outage, the release can complete
     * while this is still false.
     */
    public boolean isResultStored() {
        return resultStored;
    }

    /** Stops the heartbeats and lets the locks expire, because a process or statement of the run may still be alive. */
    public void letExpire() {
        leftToExpire = true;
        stop();
        timers.after(validUntil().minus(clock.now()), () -> {
            var unused =
                    stores.releaseSessionLocks(lockTerms.names(), grant.run().ownerToken());
        });
    }

    private boolean isStopped() {
        return stoppedAt != null;
    }

    /** Stops the heartbeats. */
    public void stop() {
        if (!isStopped()) {
            stoppedAt = clock.now();
        }
        parts.forEach(part -> {
            if (part.next != null) {
                part.next.cancel();
            }
        });
        if (deadline != null) {
            deadline.cancel();
        }
    }

    /** Changes the ledger with the next heartbeat. */
    public void amend(UnaryOperator<Ledger> change) {
        remember(change.apply(mergedLedger));
    }

    /**
     * Restarts the heartbeats after {@link #stop}, for work that outlasts the run's processes. Does nothing once the
     * lease has ended. If the reason for an earlier loss persists, the next heartbeat reports it again.
     *
     * @param reason records in the ledger why the locks are kept
     */
    public void resume(UnaryOperator<Ledger> reason) {
        if (clock.now().compareTo(validUntil()) >= 0) {
            return;
        }
        amend(reason);
        if (isStopped()) {
            stoppedAt = null;
            lost = false;
            stopTime = Duration.ZERO; // no process is left to stop
            renewNow();
            scheduleDeadline();
        }
    }

    private final class Release {
        private static final Duration RETRY_DELAY = Duration.ofMillis(300);

        private final UnaryOperator<Ledger> end;
        private final Duration limit;
        private final Set<LockStore> releasedIn = new HashSet<>();
        private final Promise<Void> written = Promise.promise();

        Release(UnaryOperator<Ledger> end, Duration limit) {
            this.end = end;
            this.limit = limit;
        }

        /**
         * Writes the release to one store, and returns whether the store has applied it. If the store is down, the
         * write is retried in the background.
         */
        Future<Boolean> writeTo(StoreLease part, Optional<LockEvent> event) {
            Copy base = baseForWrite(part);
            Ledger next = end.apply(base.ledger().merge(memory.ledger()));
            memory.learn(next); // The run has ended even if no store applies this write.
            // Revoked locks are freed before the event is published, so that the nodes that it wakes find them free.
            boolean freesRevoked = part.revoked && !leftToExpire;
            String token = leftToExpire ? LockOperations.NO_OWNER : grant.run().ownerToken();
            Write write = freesRevoked
                    ? Write.release(lockTerms.names(), base, next, revokedToken(), Optional.empty())
                    : Write.release(lockTerms.names(), base, next, token, event);
            return part.store.write(write).transform(answer -> {
                if (answer.failed()) {
                    retryLater(part, event);
                    return Future.succeededFuture(false);
                }
                // The locks can be revoked even if the write had no conflict: a heartbeat may already have copied the
                // revocation's ledger from another store.
                boolean stillRevoked = !leftToExpire
                        && answer.result().locks().stream()
                                .anyMatch(lock -> lock.owner().equals(revokedToken()));
                if (!answer.result().applied() || freesRevoked || stillRevoked) {
                    part.copy = Copy.of(answer.result().ledgerText());
                    noteRefusal(part, part.copy.ledger(), answer.result());
                    return writeTo(part, event);
                }
                memory.recordReply(
                        part.store, base.after(write, next), answer.result().clockMicros(), clock.now());
                releasedIn.add(part.store);
                if (releasedIn.size() >= stores.quorum()) {
                    resultStored = true;
                    written.tryComplete();
                }
                return Future.succeededFuture(true);
            });
        }

        /**
         * Retries the release, because a store that never receives the run's end would cause the run to be repeated.
         * The retries stop only when this process knows of a later run, whose ledger also records that end. If the
         * lease relied on this store, they also continue until one TTL after the lease's end.
         */
        private void retryLater(StoreLease part, Optional<LockEvent> event) {
            boolean lockGone = clock.now().compareTo(limit) >= 0;
            if (lockGone) {
                written.tryComplete();
            }
            if ((lockGone || part.end == null)
                    && memory.ledger().fence() > grant.run().fence()) {
                return;
            }
            timers.after(
                    RETRY_DELAY,
                    () -> Future.succeededFuture()
                            .compose(now -> writeTo(part, event))
                            .onFailure(written::tryFail));
        }
    }
}
