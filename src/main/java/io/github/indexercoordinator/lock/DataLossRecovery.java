package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.LedgerReader.Reading;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delays a job's new runs after a lock store has lost data. A lock that looks free may then belong to a run that is
 * still alive, and whose next heartbeat restores it. A loss is detected when the stores lack the last run that this
 * process knows. Used from the job's context.
 */
final class DataLossRecovery {
    private static final Duration DEFAULT_RESTART_POLL = Duration.ofMillis(500);
    /**
     * How long the ledger of a named socket lock is expected to exist after it was last seen. This is shorter than the
     * time for which stores keep such a ledger, and longer than most heartbeat intervals.
     */
    private static final Duration SOCKET_LOCK_LEDGER_LIFETIME = Duration.ofSeconds(15);

    private final LockTerms terms;
    private final LockStores stores;
    private final LedgerMemory memory;
    /** When the loss was first observed, by the boot clock. */
    private @Nullable Duration lostSince;

    private Duration lossSeenAt = Duration.ZERO;

    DataLossRecovery(LockTerms terms, LockStores stores, LedgerMemory memory) {
        this.terms = terms;
        this.stores = stores;
        this.memory = memory;
    }

    /** How long a live holder may need to restore its lock: one heartbeat and the reply to it. */
    Duration restoreTime() {
        return terms.heartbeat().plus(stores.longestTimeout());
    }

    /** If the stores have lost the last run, returns the time that its holder still has to restore its lock. */
    Optional<Duration> waitForHolder(Reading reading, Duration now) {
        boolean intact =
                stores.haveKeptData(reading.copies().values(), reading.ledger().fence());
        if (intact || lostInRestart(reading, now) || (lostSince == null && mayHaveExpired(now))) {
            reset();
            return Optional.empty();
        }
        // A loss that was last observed long ago is treated as a separate one, so the wait restarts.
        if (lostSince == null || now.minus(lossSeenAt).compareTo(restoreTime().multipliedBy(2)) > 0) {
            lostSince = now;
        }
        lossSeenAt = now;
        return Optional.of(lostSince.plus(restoreTime()).minus(now)).filter(left -> left.compareTo(Duration.ZERO) > 0);
    }

    /** Forgets an observed loss, so that the next one starts a new wait. */
    void reset() {
        lostSince = null;
    }

    /**
     * Whether every store has restarted without its data since the last run was confirmed. In that case,
     * {@link LockStores#mayGrant} already enforces a longer wait.
     */
    private boolean lostInRestart(Reading reading, Duration now) {
        Duration sinceConfirmed = now.minus(memory.confirmed());
        return reading.copies().keySet().stream()
                .allMatch(store -> store.timeSinceDataLoss().compareTo(sinceConfirmed) < 0);
    }

    /**
     * Whether the ledger may be missing without any data loss. The ledger of a named socket lock expires soon after its
     * release.
     */
    private boolean mayHaveExpired(Duration now) {
        return LockKeys.isChosen(terms.names().get(0))
                && now.minus(memory.confirmed()).compareTo(SOCKET_LOCK_LEDGER_LIFETIME) > 0;
    }

    /**
     * The delay before the next read while a restarted Redis grants no locks. It is limited to the restore time,
     * because another store may become available before that wait ends.
     */
    Duration restartPollDelay() {
        return Collections.min(
                List.of(stores.restartWaitLeft(terms.ttl()).orElse(DEFAULT_RESTART_POLL), restoreTime()));
    }

    /**
     * Stores a decision's ledger without restoring a lost run. Restoring that run as well would hide the data loss from
     * other nodes, which would then stop waiting for the holder. Never fails.
     */
    Future<WriteRound.Result> storeTriggers(Reading reading, Ledger decided, String token) {
        Ledger withoutRun = new Ledger(
                LastRun.NONE,
                decided.wantedFence(),
                decided.settledFence(),
                decided.nextTrigger(),
                decided.pause(),
                decided.triggerIds(),
                decided.fields());
        Ledger result = intactResult(reading);
        Set<LockStore> applied = new HashSet<>();
        List<Future<?>> writes = new ArrayList<>();
        for (LockStore store : stores.inWriteOrder()) {
            Copy copy = reading.copies().get(store);
            if (copy != null) {
                Ledger next = copy.ledger().merge(result).merge(withoutRun);
                writes.add(store.write(Write.release(terms.names(), copy, next, token, Optional.empty()))
                        .map(reply -> reply.applied() && applied.add(store)));
            }
        }
        return Future.join(writes).transform(all -> {
            if (stores.enough(applied)) {
                return Future.succeededFuture(WriteRound.Result.WRITTEN);
            }
            return Future.succeededFuture(all.succeeded() ? WriteRound.Result.CONFLICT : WriteRound.Result.UNAVAILABLE);
        });
    }

    /**
     * The whole ledger if its last run has ended and the stores still have that run, so that no data loss is hidden.
     * Otherwise an empty one. A run that is settled without its result gets no takeover, retry or dependent run.
     */
    private Ledger intactResult(Reading reading) {
        Ledger known = reading.ledger();
        if (known.last().info().endedAtMillis() > 0
                && stores.haveKeptData(reading.copies().values(), known.fence())) {
            return known;
        }
        return Ledger.NONE;
    }

    /** Explains the wait to an operator. */
    String reason() {
        return stores.restartWait(terms.ttl())
                .orElse("a lock store has restarted or lost its data;"
                        + " new locks wait until current holders have renewed");
    }
}
