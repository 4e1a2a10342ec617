package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.LedgerReader.Reading;
import io.github.indexercoordinator.lock.LockStore.LockEvent;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.time.BootClock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes one decision to the lock stores. A decision that starts a run sets the locks. Any other decision frees the
 * locks of earlier attempts, unless a resumed command uses them. Each write applies only if the store's ledger is
 * unchanged since the read.
 *
 * <p>The first store is written before the others, and all nodes use the same order, so that competing nodes conflict
 * there instead of each taking some of the stores. Single use, on the job's context.
 */
final class WriteRound {
    /** How the writes ended. */
    enum Result {
        /** No store reported a conflict. An optional store may not have replied. */
        WRITTEN,
        /**
         * The stores must be read again, because a ledger or a lock has changed since the read, or because a store that
         * only a grant needs did not reply.
         */
        CONFLICT,
        /** A store that is needed did not reply. It may or may not have applied the write. */
        UNAVAILABLE
    }

    private final LockTerms terms;
    private final LockStores stores;
    private final Claim claim;
    private final BootClock clock;
    private final Reading reading;
    private final Answer answer;
    private final List<LockStore> writable;
    private final boolean reliesOnRedis;

    private final Map<LockStore, Copy> copies;
    private final Map<LockStore, Duration> leaseEnds = new HashMap<>();
    private final Set<LockStore> applied = new HashSet<>();
    /** The stores that have applied this write, or had its content already. */
    private final Set<LockStore> upToDate = new HashSet<>();
    /** The stores that have published the write's event. */
    private final Set<LockStore> publishedIn = new HashSet<>();

    private @Nullable View conflict;
    private boolean missedGrantor;

    /** @param writable the stores that were read and have not failed since, in the order of writing */
    WriteRound(Race.Context race, Reading reading, Answer answer, List<LockStore> writable) {
        this.terms = race.terms();
        this.stores = race.stores();
        this.claim = race.claim();
        this.clock = race.clock();
        this.reading = reading;
        this.answer = answer;
        this.writable = writable;
        reliesOnRedis = RedisReliance.atGrant(race);
        copies = new HashMap<>(reading.copies());
        copies.forEach((store, copy) -> {
            if (containsAnswer(copy.ledger())) {
                upToDate.add(store);
            }
        });
    }

    private boolean containsAnswer(Ledger stored) {
        if (answer.idle()) {
            return !stored.isBehind(answer.ledger());
        }
        return !answer.granted()
                && answer.kind() != Kind.GIVEN_UP
                && stored.wantedFence() >= answer.ledger().wantedFence()
                && stored.triggerIds().equals(answer.ledger().triggerIds())
                && stored.fields().equals(answer.ledger().fields());
    }

    /** Sends the writes. Never fails. */
    Future<Result> send() {
        return send(writable.stream().filter(this::needsWrite).toList(), 1);
    }

    private boolean needsWrite(LockStore store) {
        Copy copy = copies.get(store);
        if (copy == null || (claim.inUse() && !answer.granted())) {
            return false;
        }
        boolean outdated = !answerIsSafe() && !copy.ledger().equals(answer.ledger());
        boolean repairable = copy.corrupt() && !answer.ledger().equals(Ledger.NONE);
        boolean mayHoldOurLocks = reading.obstacles().storesWithOwnLocks().contains(store)
                || claim.unconfirmed().isPresent();
        return answer.granted() || outdated || repairable || mayHoldOurLocks;
    }

    private Future<Result> send(List<LockStore> remaining, int batchSize) {
        if (remaining.isEmpty()) {
            return Future.succeededFuture(Result.WRITTEN);
        }
        List<LockStore> batch = remaining.subList(0, Math.min(batchSize, remaining.size()));
        List<Future<Result>> writes =
                batch.stream().map(store -> sendTo(store, remaining)).toList();
        return Future.join(writes).compose(all -> {
            List<Result> results = writes.stream().map(Future::result).toList();
            if (results.contains(Result.CONFLICT)) {
                return Future.succeededFuture(Result.CONFLICT);
            }
            return results.contains(Result.UNAVAILABLE)
                    ? Future.succeededFuture(Result.UNAVAILABLE)
                    : send(remaining.subList(batch.size(), remaining.size()), remaining.size());
        });
    }

    private Future<Result> sendTo(LockStore store, List<LockStore> remaining) {
        Duration sent = clock.now();
        Write write = answer.granted() ? hold(store, remaining) : free(store);
        return store.write(write).transform(reply -> {
            if (reply.succeeded() && !reply.result().applied()) {
                conflict = reply.result();
                return Future.succeededFuture(Result.CONFLICT);
            }
            if (answer.granted()) {
                claim.grantSent(
                        store, write, answer.ledger().last(), reading.ledger().last());
            }
            if (reply.succeeded()) {
                recordApplied(store, write, sent);
            }
            return Future.succeededFuture(reply.succeeded() ? Result.WRITTEN : withoutReplyFrom(store));
        });
    }

    private Result withoutReplyFrom(LockStore store) {
        missedGrantor |= !answer.granted() && stores.grantor().equals(Optional.of(store));
        if (stores.required(store)) {
            return Result.UNAVAILABLE;
        }
        // If a grant needs this store, force another attempt, which finds it missing and queues the run in the other.
        return answer.granted() && stores.grantNeeds(store, terms) ? Result.CONFLICT : Result.WRITTEN;
    }

    private Write hold(LockStore store, List<LockStore> remaining) {
        Set<LockStore> holders = new HashSet<>(leaseEnds.keySet());
        holders.addAll(remaining);
        Optional<LockEvent> won = store.publishesEvents()
                ? Optional.of(terms.events().lockWon(answer.ledger().last(), stores.names(holders)))
                : Optional.empty();
        return Write.acquire(terms.names(), copyIn(store), answer.ledger(), claim.token(), terms.ttl(), won)
                .relyingOnRedis(reliesOnRedis);
    }

    private Write free(LockStore store) {
        return claim.unconfirmed()
                .map(grant -> grant.retraction(store, copyIn(store), answer.ledger(), reading.clock()))
                .orElseGet(() ->
                        Write.release(terms.names(), copyIn(store), answer.ledger(), claim.token(), Optional.empty()));
    }

    private void recordApplied(LockStore store, Write write, Duration sent) {
        applied.add(store);
        upToDate.add(store);
        copies.put(store, copyIn(store).after(write, answer.ledger()));
        if (stores.countsTowardLease(store, terms.ttl())) {
            // The lease counts from the time of sending, because the store may have set the lock long before its reply
            // was processed.
            leaseEnds.put(store, sent.plus(terms.lease()));
        }
        if (write.event().isPresent()) {
            publishedIn.add(store);
        }
    }

    private Copy copyIn(LockStore store) {
        return copies.getOrDefault(store, Copy.NONE);
    }

    /**
     * Whether the answer would survive the loss of this node, because enough stores have it or it need not be stored.
     */
    boolean answerIsSafe() {
        return !answer.mustBeStored() || stores.enough(upToDate);
    }

    /** Each store's ledger, as far as the replies show. */
    Map<LockStore, Copy> copies() {
        return copies;
    }

    /** Whether the store that grants the locks did not reply to a decision that starts no run. */
    boolean missedGrantor() {
        return missedGrantor;
    }

    Set<LockStore> applied() {
        return applied;
    }

    /** The state that a store returned instead of applying the write. */
    Optional<View> conflict() {
        return Optional.ofNullable(conflict);
    }

    /** The locks that the writes have set. The caller checks whether they are enough. */
    Grant grant() {
        return new Grant(
                answer.ledger().last(),
                reading.ledger().last(),
                Map.copyOf(leaseEnds),
                Map.copyOf(copies),
                stores.allPublished(publishedIn),
                reliesOnRedis);
    }
}
