package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.lock.Decision.Answer;
import io.github.indexercoordinator.lock.Decision.Kind;
import io.github.indexercoordinator.lock.Decision.Sight;
import io.github.indexercoordinator.lock.LockStore.Announcement;
import io.github.indexercoordinator.lock.LockStore.View;
import io.github.indexercoordinator.lock.LockStore.Write;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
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
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries to get the locks for one run. Every run begins here, whether a trigger has asked for it or it is owed. Looks in all stores at
 * once, joins what they remember, lets the rule decide once, and writes the decision to one store, always the same, and then to the
 * others at once. If a store refuses, somebody else was faster: then everything begins anew, with the same token. Nothing is ever undone: what
 * an attempt has taken counts as free for the next one, which keeps or frees it. Never waits for a lock. Used from the indexer's
 * context, one race at a time.
 */
public final class Race {
    private static final Logger LOG = LoggerFactory.getLogger(Race.class);
    private static final Duration SOON = Duration.ofMillis(500);
    /** Less than stores keep it for, and more than most heartbeats are apart. */
    private static final Duration KNOWN_OF_CHOSEN = Duration.ofSeconds(15);

    private static final int MOST_DOUBLINGS = 6;
    /** Some seconds: for so long nobody is faster each time. */
    private static final int MOST_ATTEMPTS = 60;
    /** Look, and try again: somebody else was faster, or what is remembered does not do. */
    private static final Outcome AGAIN = new Outcome.Unanswered(Duration.ZERO, false);

    private final Contest contest;
    private final LockStores stores;
    private final Memory memory;
    private final Rule rule;
    private final Supplier<String> tokens;
    private final Timers timers;
    private final BootClock clock;
    private final RandomGenerator random;
    /** Used until its run begins; then the next race gets a new one. */
    private String token;
    /** This token's grant, if a store may have published it although the run has not started. */
    private @Nullable UnconfirmedGrant unconfirmed;
    /** Since when every store has forgotten what this node knows. */
    private @Nullable Duration forgottenSince;

    /** The fault last logged for each store, so that it is not logged at every poll. */
    private final Map<LockStore, LedgerFault> reportedFaults = new HashMap<>();

    /**
     * What the races for an indexer have in common.
     *
     * @param names its lock, then those that are held with it
     * @param stopping how long ending a command takes at most: a lease with less left is of no use
     * @param patient whether triggers wait for another program's lock
     * @param announcing words the beginning of a run, once the stores that hold it are known by name
     */
    public record Contest(
            List<String> names,
            Duration ttl,
            Duration heartbeat,
            Duration stopping,
            boolean patient,
            Announcing announcing) {
        public Contest {
            names = List.copyOf(names);
        }

        /** How long a lock counts as held after it was asked for: a little less than by the store's clock. */
        Duration lease() {
            return ttl.multipliedBy(99).dividedBy(100).minusMillis(2);
        }
    }

    /** Words what the stores tell of a run in the step that makes it true. */
    public interface Announcing {
        /**
         * It begins.
         *
         * @param stores that hold the lock, by name
         */
        Announcement won(LastRun run, List<String> stores);

        /** It will not begin, although that may have been told: somebody else was faster, and the answer was lost. */
        Announcement neverBegan(LastRun run);
    }

    /** Decides from what is known; for indexers {@link Decision#decide}. */
    @FunctionalInterface
    public interface Rule {
        Answer decide(Ledger ledger, List<Ask> asks, Sight sight, String token);
    }

    /** How a race ended. */
    public sealed interface Outcome {
        /** A run may begin. */
        record Granted(Grant grant, Answer answer) implements Outcome {}

        /**
         * No run may begin here now.
         *
         * @param holder who is in the way, if anybody
         * @param left how long that may last; of a pause, how long it lasts yet
         */
        record Refused(Answer answer, Optional<Holder> holder, Duration left) implements Outcome {}

        /**
         * Not enough stores respond, or they have forgotten and a living holder is given time to take its lock back.
         *
         * @param again when to try again
         * @param forgotten whether they respond, and have forgotten
         * @param queued the answer for the triggers, if they were stored and run after the wait
         */
        record Unanswered(Duration again, boolean forgotten, Optional<Answer> queued) implements Outcome {
            public Unanswered(Duration again, boolean forgotten) {
                this(again, forgotten, Optional.empty());
            }
        }
    }

    /**
     * The right to run.
     *
     * @param before the last run before this one
     * @param ends until when each store holds the locks, by the boot clock
     * @param copies what each store that has responded remembers
     * @param announced whether every store that can has told the beginning
     */
    public record Grant(
            LastRun run,
            LastRun before,
            Map<LockStore, Duration> ends,
            Map<LockStore, Copy> copies,
            boolean announced) {}

    /** @param tokens makes a token that nobody has had before */
    public Race(
            Contest contest,
            LockStores stores,
            Memory memory,
            Rule rule,
            Supplier<String> tokens,
            Timers timers,
            BootClock clock,
            RandomGenerator random) {
        this.contest = contest;
        this.stores = stores;
        this.memory = memory;
        this.rule = rule;
        this.tokens = tokens;
        this.timers = timers;
        this.clock = clock;
        this.random = random;
        this.token = tokens.get();
    }

    /**
     * Races. The future never fails.
     *
     * @param waiting asked at each attempt for the triggers that wait by then
     * @param busy asked at each attempt whether a run of this node is not yet released
     */
    public Future<Outcome> run(Supplier<List<Ask>> waiting, Supplier<Boolean> busy) {
        return unseen(waiting, busy)
                .compose(outcome -> outcome == AGAIN ? attempt(waiting, busy, 0) : Future.succeededFuture(outcome));
    }

    private Future<Outcome> attempt(Supplier<List<Ask>> waiting, Supplier<Boolean> busy, int number) {
        Attempt attempt = new Attempt(waiting.get(), clock.now(), busy, true, number < MOST_DOUBLINGS);
        return stores.look(contest.names()).compose(attempt::decide).compose(outcome -> {
            if (outcome != AGAIN) {
                return Future.succeededFuture(outcome);
            }
            return number < MOST_ATTEMPTS
                    ? after(pause(number), () -> attempt(waiting, busy, number + 1))
                    : contradicted();
        });
    }

    private Future<Outcome> contradicted() {
        LOG.atWarn()
                .addKeyValue("indexer", contest.names().get(0))
                .log(
                        "a lock store rejects every write as a conflict; check that reads and writes reach the same server");
        return Future.succeededFuture(new Outcome.Unanswered(contest.heartbeat(), false));
    }

    /**
     * Writes at once what the store's last answer allows; anything but a run, and any doubt, needs a look, for which the answer of a store that
     * refuses will do. With several stores there is always a look: if the second refuses, the first would remember a run that nobody has asked
     * for.
     */
    private Future<Outcome> unseen(Supplier<List<Ask>> waiting, Supplier<Boolean> busy) {
        Duration now = clock.now();
        LockStore only = stores.members().get(0).store();
        Optional<View> guess = stores.members().size() > 1
                ? Optional.empty()
                : memory.guess(only, contest.names().size(), now);
        if (guess.isEmpty()) {
            return Future.succeededFuture(AGAIN);
        }
        List<Ask> asks = waiting.get();
        Attempt blind = new Attempt(asks, now, busy, false, false);
        return blind.decide(Map.of(only, guess.get()))
                .compose(outcome -> outcome == AGAIN && blind.refusal != null
                        ? new Attempt(asks, now, busy, true, true).decide(Map.of(only, blind.refusal))
                        : Future.succeededFuture(outcome));
    }

    /** Frees what attempts have taken, as far as stores respond now: nobody asks any more. Never fails. */
    public Future<Void> giveUp() {
        // As if a run were under way here: so none begins, and what was taken for one is freed.
        return attempt(List::of, () -> true, 0).mapEmpty();
    }

    /**
     * Like {@link #giveUp}, but keeps retracting an unconfirmed grant in the background until the stores respond. That
     * frees the token's locks at an unknown time, so neither this race nor its token may be used again.
     */
    public Future<Void> close() {
        return giveUp().andThen(tried -> {
            if (unconfirmed != null) {
                unconfirmed.retractExceptIn(Set.of());
            }
        });
    }

    /** Up to 2 ms, doubled each time, so that those who met do not meet again. */
    private Duration pause(int number) {
        return Duration.ofNanos(1000 * random.nextLong(2_000L << Math.min(number, MOST_DOUBLINGS)));
    }

    private Future<Outcome> after(Duration pause, Supplier<Future<Outcome>> next) {
        Promise<Outcome> later = Promise.promise();
        timers.after(pause, () -> next.get().onComplete(later));
        return later.future();
    }

    /** One look, one decision, one round of writes. */
    private final class Attempt {
        private final List<Ask> asks;
        private final Duration asked;
        private final Supplier<Boolean> busy;
        private final boolean seen;
        private final boolean patient;
        private final Map<LockStore, Copy> copies = new HashMap<>();
        private final Map<LockStore, Duration> ends = new HashMap<>();
        private final Set<LockStore> informed = new HashSet<>();
        private final Set<LockStore> applied = new HashSet<>();
        private long now;
        private LastRun before = LastRun.NONE;
        /** Whether this attempt continues a lease that the stores still hold, which a restarted Redis allows. */
        private boolean renewal;
        /** What a store has shown instead of taking the write. */
        private @Nullable View refusal;
        /** The stores that have told the event which went with the write. */
        private final Set<LockStore> announced = new HashSet<>();

        /**
         * One of several.
         *
         * @param seen whether the stores are asked for what they show
         * @param patient whether somebody who is in the midst of a race is given time to end it
         */
        Attempt(List<Ask> asks, Duration asked, Supplier<Boolean> busy, boolean seen, boolean patient) {
            this.asks = List.copyOf(asks);
            this.asked = asked;
            this.busy = busy;
            this.seen = seen;
            this.patient = patient;
        }

        Future<Outcome> decide(Map<LockStore, View> views) {
            if (!stores.enough(views.keySet())) {
                return unanswered();
            }
            Ledger joined = memory.ledger();
            for (Map.Entry<LockStore, View> view : views.entrySet()) {
                Copy copy = read(view.getKey(), view.getValue());
                copies.put(view.getKey(), copy);
                joined = joined.join(copy.ledger());
                if (seen) {
                    memory.shown(view.getKey(), copy, view.getValue().clock(), clock.now());
                }
            }
            List<Copy> stored = List.copyOf(copies.values());
            if (stored.stream().anyMatch(Copy::newerFormat)) {
                return unanswered();
            }
            copies.replaceAll((store, copy) -> copy.withUnknownFieldsOfNewest(stored));
            Obstacles obstacles = Obstacles.in(views, copies, contest.names(), token);
            before = joined.last();
            renewal = stores.quorum() == 1 && unconfirmed == null && stores.enough(obstacles.ours());
            now = views.values().stream().mapToLong(View::clock).max().orElse(0);
            Sight sight = new Sight(obstacles.indexerTaken() || busy.get(), obstacles.groupTaken(), now, asked);
            Answer answer = answer(joined, obstacles, sight);
            boolean undecided = patient && obstacles.indexerTaken() && !stores.agree(copies.values(), joined.fence());
            // A guessed clock is behind, so only a read can show that the last run covered a trigger.
            boolean needsRead = !seen && (!answer.granted() || answer.asks().contains(Kind.SETTLED));
            if (needsRead || (!answer.granted() && undecided)) {
                return Future.succeededFuture(AGAIN);
            }
            if (!trustsFreeLock(answer, sight)) {
                forgottenSince = null;
            } else if (!renewal && !stores.mayGrant(copies.keySet(), contest.ttl())) {
                return seen ? deferred(joined, restartPoll()) : Future.succeededFuture(AGAIN);
            } else if (forgotten(joined.fence())) {
                return deferred(joined, recovery());
            } else if (answer.granted()
                    && unconfirmed != null
                    && !unconfirmed.describes(answer.ledger().last())) {
                return seen ? retract(joined, obstacles) : Future.succeededFuture(AGAIN);
            }
            copies.forEach((store, copy) -> {
                if (!answer.granted() && has(copy.ledger(), answer)) {
                    informed.add(store);
                }
            });
            boolean news = answer.news() && !stores.enough(informed);
            return write(answer, news, obstacles, toWrite(answer, news, obstacles), 1);
        }

        /**
         * Whether the answer is wrong if the stores have lost a live holder's lock. Giving up a run, or queuing it for
         * another node, restores the ledger without that lock, and the next race would then grant it at once.
         */
        private static boolean trustsFreeLock(Answer answer, Sight sight) {
            boolean leftToOthers = answer.news() && !sight.indexerTaken() && !sight.groupTaken();
            return answer.granted() || answer.kind() == Kind.GIVEN_UP || leftToOthers;
        }

        /** A token names one run only, so the published run is closed and the race restarts with a new token. */
        private Future<Outcome> retract(Ledger joined, Obstacles obstacles) {
            Answer none = new Answer(Kind.WAITS, AtMostOnce.withdraw(joined, token), false, List.of());
            return write(none, false, obstacles, toWrite(none, false, obstacles), 1)
                    .compose(outcome ->
                            outcome == AGAIN || unconfirmed == null ? Future.succeededFuture(AGAIN) : unanswered());
        }

        /**
         * Queues the triggers while no lock may be granted because stores lost data. Only the request is stored:
         * restoring the last run as well would hide the loss and end the wait.
         */
        private Future<Outcome> deferred(Ledger joined, Duration wait) {
            if (asks.isEmpty()) {
                return Future.succeededFuture(new Outcome.Unanswered(wait, true));
            }
            Sight blocked = new Sight(false, /* groupTaken= */ true, now, asked);
            Answer answer = rule.decide(AtMostOnce.hideMark(joined), asks, blocked, token);
            List<Future<View>> writes = stores.toWrite().stream()
                    .filter(copies::containsKey)
                    .map(store -> storeRequest(store, answer.ledger()))
                    .toList();
            return Future.join(writes).transform(all -> {
                if (stores.enough(applied)) {
                    memory.learn(answer.ledger().join(joined));
                    return Future.succeededFuture(new Outcome.Unanswered(wait, true, Optional.of(answer)));
                }
                return all.succeeded() ? Future.succeededFuture(AGAIN) : unanswered();
            });
        }

        private Future<View> storeRequest(LockStore store, Ledger decided) {
            Copy copy = copies.getOrDefault(store, Copy.NONE);
            Ledger next = copy.ledger().knowing(decided.ids()).wanting(decided.wanted(), decided.next());
            return store.write(Write.free(contest.names(), copy, next, token, Optional.empty()))
                    .map(view -> {
                        if (view.applied()) {
                            applied.add(store);
                        }
                        return view;
                    });
        }

        private Future<Outcome> unanswered() {
            Duration again = asks.isEmpty() ? contest.ttl() : SOON.plusMillis(random.nextInt((int) SOON.toMillis()));
            return Future.succeededFuture(new Outcome.Unanswered(again, false));
        }

        /** Not the whole wait at once, because another store may come back before it is over. */
        private Duration restartPoll() {
            return Collections.min(List.of(stores.restartWaitLeft(contest.ttl()).orElse(SOON), recovery()));
        }

        /** Whether the stores have restarted since they last showed the run. That loss has been waited out already. */
        private boolean lostInRestart() {
            Duration sinceConfirmed = asked.minus(memory.confirmed());
            return copies.keySet().stream().allMatch(store -> store.age().compareTo(sinceConfirmed) < 0);
        }

        /** Whether too few stores show the last run, and a living holder has not had the time yet to take its lock back. */
        private boolean forgotten(long fence) {
            if (stores.remember(copies.values(), fence) || lostInRestart() || (forgottenSince == null && mayBeGone())) {
                forgottenSince = null;
                return false;
            }
            // What was forgotten long ago says nothing of what has been forgotten since.
            if (forgottenSince == null
                    || asked.minus(forgottenSince).compareTo(recovery().multipliedBy(2)) > 0) {
                forgottenSince = asked;
            }
            return asked.minus(forgottenSince).compareTo(recovery()) < 0;
        }

        /** What stores do not remember of a name that a program has chosen they need not have lost: nobody may have held it lately. */
        private boolean mayBeGone() {
            return LockKeys.isChosen(contest.names().get(0))
                    && asked.minus(memory.confirmed()).compareTo(KNOWN_OF_CHOSEN) > 0;
        }

        /** A trigger that does not wait is content with another program's lock, and leaves nothing behind. */
        private Answer answer(Ledger joined, Obstacles obstacles, Sight sight) {
            if (contest.patient() || !obstacles.foreign()) {
                return rule.decide(joined, asks, sight, token);
            }
            Answer look = rule.decide(joined, List.of(), sight, token);
            List<Kind> covered = asks.stream().map(ask -> Kind.COVERED).toList();
            return new Answer(look.kind(), look.ledger(), look.news(), covered);
        }

        /** Whether a store has what an answer promises. */
        private static boolean has(Ledger there, Answer answer) {
            return answer.kind() != Kind.GIVEN_UP
                    && there.wanted() >= answer.ledger().wanted()
                    && there.ids().equals(answer.ledger().ids())
                    && there.fields().equals(answer.ledger().fields());
        }

        private List<LockStore> toWrite(Answer answer, boolean news, Obstacles obstacles) {
            List<LockStore> order = new ArrayList<>();
            for (LockStore store : stores.toWrite()) {
                @Nullable Copy copy = copies.get(store);
                boolean lacks = copy != null && news && !copy.ledger().equals(answer.ledger());
                boolean repair =
                        copy != null && copy.corrupt() && !answer.ledger().equals(Ledger.NONE);
                boolean mended = unconfirmed != null;
                if (copy != null
                        && (answer.granted() || obstacles.ours().contains(store) || lacks || repair || mended)) {
                    order.add(store);
                }
            }
            return order;
        }

        /**
         * Writes to one store alone, where those who race meet, and then to all others at once.
         *
         * @param left the stores that are yet to be written to
         */
        private Future<Outcome> write(
                Answer answer, boolean news, Obstacles obstacles, List<LockStore> left, int atOnce) {
            if (left.isEmpty()) {
                return answer.granted() ? granted(answer) : refused(answer, news, obstacles);
            }
            List<LockStore> next = left.subList(0, Math.min(atOnce, left.size()));
            List<Future<Boolean>> writes =
                    next.stream().map(store -> writeTo(store, answer, left)).toList();
            return Future.join(writes).transform(all -> {
                if (writes.stream().anyMatch(write -> write.succeeded() && !write.result())) {
                    return Future.succeededFuture(AGAIN);
                }
                return all.failed()
                        ? unanswered()
                        : write(answer, news, obstacles, left.subList(next.size(), left.size()), left.size());
            });
        }

        /** The answer is whether the store was content; it fails if a required one has not responded. */
        private Future<Boolean> writeTo(LockStore store, Answer answer, List<LockStore> left) {
            Duration sent = clock.now();
            Write write = write(answer, store, left);
            return store.write(write).transform(written -> {
                if (written.succeeded() && !written.result().applied()) {
                    refusal = written.result();
                    return Future.succeededFuture(false);
                }
                if (answer.granted() && write.event().isPresent()) {
                    if (unconfirmed == null) {
                        unconfirmed =
                                new UnconfirmedGrant(contest, answer.ledger().last(), before, timers);
                    }
                    unconfirmed.sentTo(store, write);
                }
                if (written.succeeded()) {
                    informed.add(store);
                    applied.add(store);
                    copies.put(store, copies.getOrDefault(store, Copy.NONE).after(write, answer.ledger()));
                    if (stores.votes(store, contest.ttl())) {
                        ends.put(store, sent.plus(contest.lease()));
                    }
                    if (write.event().isPresent()) {
                        announced.add(store);
                    }
                } else if (stores.required(store)) {
                    return Future.failedFuture(written.cause());
                }
                return Future.succeededFuture(true);
            });
        }

        /** @param left the stores that are yet to be written to, this one first */
        private Write write(Answer answer, LockStore store, List<LockStore> left) {
            Copy copy = copies.getOrDefault(store, Copy.NONE);
            if (!answer.granted()) {
                return unconfirmed == null
                        ? Write.free(contest.names(), copy, answer.ledger(), token, Optional.empty())
                        : unconfirmed.retraction(store, copy, answer.ledger(), now);
            }
            Set<LockStore> holding = new HashSet<>(ends.keySet());
            holding.addAll(left);
            Optional<Announcement> won = store.announces()
                    ? Optional.of(contest.announcing().won(answer.ledger().last(), stores.names(holding)))
                    : Optional.empty();
            return Write.hold(contest.names(), copy, answer.ledger(), token, contest.ttl(), won);
        }

        private Future<Outcome> granted(Answer answer) {
            boolean useful = stores.until(ends).compareTo(clock.now().plus(contest.stopping())) > 0;
            boolean allowed = renewal || stores.mayGrant(ends.keySet(), contest.ttl());
            if (!stores.enough(ends.keySet()) || !allowed || !useful) {
                return unanswered();
            }
            memory.learn(answer.ledger());
            memory.confirm(answer.ledger().fence(), clock.now());
            Grant grant = new Grant(
                    answer.ledger().last(), before, Map.copyOf(ends), Map.copyOf(copies), stores.toldIn(announced));
            token = tokens.get();
            unconfirmed = null;
            return Future.succeededFuture(new Outcome.Granted(grant, answer));
        }

        private Future<Outcome> refused(Answer answer, boolean news, Obstacles obstacles) {
            if (unconfirmed != null && !applied.isEmpty()) {
                unconfirmed.retractExceptIn(applied);
                // The locks of this token are free and its run is told to be over: the next run gets another.
                unconfirmed = null;
                token = tokens.get();
            }
            if (news && !stores.enough(informed)) {
                return unanswered();
            }
            memory.learn(answer.ledger());
            long paused = answer.ledger().pause().until() - now;
            Duration left = answer.kind() == Kind.PAUSED ? Duration.ofMillis(paused / 1000 + 1) : obstacles.left();
            return Future.succeededFuture(new Outcome.Refused(answer, obstacles.holder(), left));
        }
    }

    /** How long a living holder may need to take back a lock that a store has lost. */
    public Duration recovery() {
        return contest.heartbeat().plus(stores.slowest());
    }

    /** Explains an outcome that is {@linkplain Outcome.Unanswered#forgotten forgotten}. */
    public String recoveryReason() {
        return stores.restartWait(contest.ttl())
                .orElse(
                        "a lock store has restarted or lost its data; new locks wait until current holders have renewed");
    }

    private Copy read(LockStore store, View view) {
        Copy copy = memory.read(store, view.ledger());
        LedgerFault fault = copy.fault().orElse(null);
        if (fault == null) {
            reportedFaults.remove(store);
        } else if (!fault.equals(reportedFaults.put(store, fault))) {
            LOG.atWarn()
                    .addKeyValue("indexer", contest.names().get(0))
                    .addKeyValue("store", store.name())
                    .log(fault.message());
        }
        return copy;
    }
}
