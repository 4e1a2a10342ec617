package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Attempt.Basis;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Competes with other nodes for the locks of one job. Every run starts here. A race repeats an {@link Attempt} (read,
 * decide, write) until one ends without a write conflict, or too many have failed. It never waits for a held lock to
 * become free.
 *
 * <p>All attempts use the same owner token, also across races, until a run starts or an {@link UnconfirmedGrant} is
 * retracted. Locks that an earlier attempt took therefore count as free, and the next attempt keeps or frees them.
 * {@link Claim} explains why that makes a lost reply harmless.
 *
 * <p>Not thread-safe. Use it from the job's context, and wait for each race to end before starting the next.
 */
public final class Race {
    private static final Logger LOG = LoggerFactory.getLogger(Race.class);
    /** Limits retries after write conflicts to a few seconds. */
    private static final int MAX_ATTEMPTS = 60;

    private static final int MAX_BACKOFF_DOUBLINGS = 6;

    /**
     * The number of attempts, about a second in total, that wait for another process to record the run whose locks it
     * has taken.
     */
    private static final int MAX_REREADS = 20;

    private final LockTerms terms;
    private final LockStores stores;
    private final Timers timers;
    private final Context context;
    private boolean mayHoldPartialLocks;

    /** Decides from the stores' state whether a run starts. Jobs use {@link Decision#decide}. */
    @FunctionalInterface
    public interface Rule {
        Answer decide(Ledger ledger, List<TriggerRequest> triggers, LockObservation locks, String token);
    }

    /** The state and services that all attempts of a race share. */
    record Context(
            LockTerms terms,
            LockStores stores,
            LedgerMemory memory,
            Rule rule,
            Claim claim,
            CoveredTriggers covered,
            LedgerReader ledgers,
            DataLossRecovery recovery,
            BootClock clock,
            RandomGenerator random) {}

    /**
     * @param memory what this process has read of the job's ledger so far
     * @param tokens supplies a new, unique owner token at each call
     */
    public Race(
            LockTerms terms,
            LockStores stores,
            LedgerMemory memory,
            Rule rule,
            Supplier<String> tokens,
            Timers timers,
            BootClock clock,
            RandomGenerator random) {
        this.terms = terms;
        this.stores = stores;
        this.timers = timers;
        context = new Context(
                terms,
                stores,
                memory,
                rule,
                new Claim(terms, tokens, timers),
                new CoveredTriggers(),
                new LedgerReader(terms.names().get(0), memory),
                new DataLossRecovery(terms, stores, memory),
                clock,
                random);
    }

    /**
     * Runs one race. The future fails only after an unexpected exception.
     *
     * @param triggers supplies the waiting triggers for each attempt. With none, only a pending run can start.
     * @param ownRunActive whether an earlier run of this job on this node is not yet released
     */
    public Future<RaceOutcome> run(Supplier<List<TriggerRequest>> triggers, BooleanSupplier ownRunActive) {
        mayHoldPartialLocks = true;
        return attemptWithoutRead(triggers, ownRunActive)
                .compose(outcome -> outcome.map(Future::succeededFuture)
                        .orElseGet(() -> attempt(triggers, ownRunActive, 0, Set.of())))
                .map(outcome -> {
                    mayHoldPartialLocks =
                            outcome instanceof RaceOutcome.Unavailable || outcome instanceof RaceOutcome.Recovering;
                    return outcome;
                });
    }

    /**
     * Runs one race for a command that an earlier process has started. The first token that the supplier returned must
     * be that command's owner token. Unless the race is granted, the locks stay as they are, because the command may
     * use them until its lease ends.
     */
    public Future<RaceOutcome> resume() {
        context.claim().setInUse(true);
        return run(List::of, () -> false);
    }

    /**
     * Saves a round trip by assuming that a single store is unchanged since its last reply. If it has changed, the
     * write is a conflict, whose reply serves as the read. Several stores are always read, because the first could
     * record a run that the second then shows to be unnecessary.
     */
    private Future<Optional<RaceOutcome>> attemptWithoutRead(
            Supplier<List<TriggerRequest>> triggers, BooleanSupplier ownRunActive) {
        Duration now = context.clock().now();
        LockStore store = stores.members().get(0).store();
        Optional<View> prediction = stores.members().size() > 1
                ? Optional.empty()
                : context.memory().predict(store, terms.names().size(), now);
        if (prediction.isEmpty()) {
            return Attempt.retry();
        }
        List<TriggerRequest> waiting = triggers.get();
        Attempt predicted = new Attempt(context, Basis.PREDICTION, waiting, ownRunActive, now, Set.of());
        return predicted.run(Map.of(store, prediction.get())).compose(outcome -> {
            Optional<View> conflict = predicted.conflict();
            return outcome.isEmpty() && conflict.isPresent()
                    ? new Attempt(context, Basis.READ, waiting, ownRunActive, now, Set.of())
                            .run(Map.of(store, conflict.get()))
                    : Future.succeededFuture(outcome);
        });
    }

    private Future<RaceOutcome> attempt(
            Supplier<List<TriggerRequest>> triggers,
            BooleanSupplier ownRunActive,
            int number,
            Set<LockStore> unwritable) {
        Basis basis = number < MAX_REREADS ? Basis.READ : Basis.READ_AFTER_WAITING;
        Duration readAt = context.clock().now();
        Attempt attempt = new Attempt(context, basis, triggers.get(), ownRunActive, readAt, unwritable);
        return new LapsedLocks(stores, terms.ttl(), context.clock())
                .read(terms.observed())
                .compose(views -> {
                    if (!views.isEmpty()) {
                        context.memory().startPredicting(readAt);
                    }
                    return attempt.run(views);
                })
                .compose(outcome -> {
                    if (outcome.isPresent()) {
                        return Future.succeededFuture(outcome.get());
                    }
                    if (number >= MAX_ATTEMPTS) {
                        return tooManyConflicts();
                    }
                    Promise<Void> due = Promise.promise();
                    timers.after(backoff(number), due::complete);
                    return due.future()
                            .compose(now -> attempt(triggers, ownRunActive, number + 1, attempt.unwritable()));
                });
    }

    /**
     * A random delay, so that competing nodes do not collide again. Its limit starts at 2 ms, and doubles with each
     * attempt up to 128 ms.
     */
    private Duration backoff(int attempt) {
        return Duration.ofNanos(1000 * context.random().nextLong(2_000L << Math.min(attempt, MAX_BACKOFF_DOUBLINGS)));
    }

    private Future<RaceOutcome> tooManyConflicts() {
        LOG.atWarn()
                .addKeyValue("indexer", terms.names().get(0))
                .log("a lock store rejects every write as a conflict;"
                        + " check that reads and writes reach the same server");
        return Future.succeededFuture(new RaceOutcome.Unavailable(terms.heartbeat()));
    }

    /**
     * The holder of the run in progress that was first found to {@linkplain Decision.Kind#COVERED cover} this trigger
     * of the last race; empty if there was none.
     */
    public Optional<Holder> coveredBy(TriggerRequest trigger) {
        return context.covered().holderFor(trigger);
    }

    /** Whether the last race ended undecided, so that some stores may hold its locks although no run started. */
    public boolean mayHoldPartialLocks() {
        return mayHoldPartialLocks;
    }

    /**
     * Frees the locks of earlier attempts in the stores that respond now. Call this only if no command uses those
     * locks. Never fails.
     */
    public Future<Void> giveUp() {
        context.claim().setInUse(false);
        // An attempt that sees an active run cannot be granted, and every other decision frees the token's locks.
        return Future.succeededFuture()
                .compose(now -> attempt(List::of, () -> true, 0, Set.of()))
                .otherwiseEmpty()
                .mapEmpty();
    }

    /**
     * Like {@link #giveUp}, but keeps retracting an {@link UnconfirmedGrant} in the background until the stores
     * respond. That frees the token's locks at an unknown time, so neither this race nor its token may be used again.
     */
    public Future<Void> close() {
        return giveUp().andThen(tried -> context.claim().retractInBackground());
    }

    /** How long a live holder may need to restore a lock that a store has lost. */
    public Duration recoveryTime() {
        return context.recovery().restoreTime();
    }

    /** Explains a {@link RaceOutcome.Recovering} to an operator. */
    public String recoveryReason() {
        return context.recovery().reason();
    }
}
