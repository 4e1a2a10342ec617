package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.lock.RunInfo.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rule: may these triggers become a run now? It exists once, as a pure function of what all stores remember together; nodes,
 * commands and the simulation call it.
 */
public final class Decision {
    /** After so many runs in a row that ended with their node, nobody repeats them. */
    static final int MOST_DEATHS = 3;

    private Decision() {}

    /** What a trigger, or a look without one, has come to. */
    public enum Kind {
        /** A run may begin. */
        GRANTED,
        /** The run under way is answer enough. */
        COVERED,
        /** A run is owed, and somebody is in its way. */
        WAITS,
        /** Nothing is owed: the trigger has had its run. */
        SETTLED,
        /** Somebody has paused the indexer; what is owed stays owed. */
        PAUSED,
        /** The run is not repeated: it has died with too many nodes, or it may start {@link AtMostOnce}. */
        GIVEN_UP
    }

    /**
     * What the stores showed.
     *
     * @param indexerTaken whether somebody else holds the indexer's own lock, in any store, or a run of this node is not yet released
     * @param groupTaken whether somebody else holds the lock of one of its groups
     * @param clock the latest of the stores' clocks, µs since 1970
     * @param asked when they were asked, by the boot clock
     */
    public record Sight(boolean indexerTaken, boolean groupTaken, long clock, Duration asked) {}

    /**
     * What does not change.
     *
     * @param node this node's name, for people
     * @param queue whether a trigger wants a run that begins after it, and not just one that ends after it
     * @param remember for how long a trigger id is known
     * @param atMostOnce whether runs that this node starts are never repeated
     */
    public record Terms(String node, boolean queue, Duration remember, boolean atMostOnce) {
        public Terms(String node, boolean queue, Duration remember) {
            this(node, queue, remember, /* atMostOnce= */ false);
        }
    }

    /**
     * The decision.
     *
     * @param ledger what is to be remembered from now on
     * @param news whether enough stores must remember it before the answer counts
     * @param asks what each trigger has come to, in their order; empty if they must be decided again
     */
    public record Answer(Kind kind, Ledger ledger, boolean news, List<Kind> asks) {
        public Answer {
            asks = List.copyOf(asks);
        }

        boolean granted() {
            return kind == Kind.GRANTED;
        }
    }

    /**
     * Decides.
     *
     * @param ledger what this node and all stores that responded remember, joined
     * @param asks triggers; none: is a run owed?
     * @param token of this attempt; a run that has it is our own, whose beginning was not confirmed
     */
    public static Answer decide(Ledger ledger, List<Ask> asks, Sight sight, Terms terms, String token) {
        Optional<Ledger> abandoned = AtMostOnce.abandonExpired(ledger, sight, token);
        if (abandoned.isPresent()) {
            return new Answer(Kind.GIVEN_UP, abandoned.get(), true, List.of());
        }
        Answer answer = decideTriggers(ledger, asks, sight, terms, token);
        // With Redlock, the lock's holder may be running the trigger of our partial grant, so that mark must stay.
        if (!terms.atMostOnce() || sight.indexerTaken()) {
            return answer;
        }
        Ledger next = answer.granted() ? AtMostOnce.mark(answer.ledger()) : AtMostOnce.withdraw(answer.ledger(), token);
        return new Answer(answer.kind(), next, answer.news(), answer.asks());
    }

    private static Answer decideTriggers(Ledger ledger, List<Ask> asks, Sight sight, Terms terms, String token) {
        boolean running = sight.indexerTaken() && unfinished(ledger);
        boolean pending = ledger.wanted() > ledger.fence();
        long need = ledger.wanted();
        List<Long> wants = new ArrayList<>();
        Map<String, Long> ids = new HashMap<>();
        Ledger.Request newest = ledger.next();
        Optional<Ledger.Request> unsettled = Optional.empty();
        for (Ask ask : asks) {
            long want = want(ledger, ask, running, sight, terms);
            // A retry keeps the id of the failed run's trigger, and is not a duplicate of it.
            if (ask.id().isPresent()
                    && want > 0
                    && ask.followUp().filter(FollowUp::isRetry).isEmpty()) {
                String key = Ask.key(ask.id().get());
                want = known(ledger, ids, key, sight.clock(), terms).orElse(want);
                ids.put(key, want);
            }
            newest = want > need && !pending ? ask.request(sight.clock()) : newest;
            unsettled = want > ledger.settled() ? Optional.of(ask.request(sight.clock())) : unsettled;
            need = Math.max(need, want);
            wants.add(want);
        }
        Ledger informed = acceptFollowUps(ledger, asks).knowing(ids);
        Kind kind = kind(informed, need, running, sight, token);
        Ledger next =
                switch (kind) {
                    case SETTLED, PAUSED -> ledger;
                    case COVERED, WAITS -> informed.wanting(need, newest);
                    case GIVEN_UP -> ledger.givenUp(sight.clock() / 1000);
                    case GRANTED -> informed.begun(run(informed, unsettled, need, sight.clock(), terms, token));
                };
        return new Answer(
                kind,
                next,
                kind != Kind.SETTLED && kind != Kind.PAUSED,
                wants.stream().map(want -> of(want, kind, ledger, running)).toList());
    }

    /**
     * The rule for {@code exec}, a run that wants nothing and settles nothing: free locks are enough, paused or not. One that has begun under
     * this token goes on: its beginning was not confirmed, or another process has begun it.
     */
    public static Answer exec(Ledger ledger, Sight sight, RunInfo info, String token) {
        if (sight.indexerTaken() || sight.groupTaken()) {
            return new Answer(Kind.WAITS, ledger, false, List.of());
        }
        if (begun(ledger, token)) {
            return new Answer(Kind.GRANTED, ledger, true, List.of());
        }
        // This replaces the last run, whose failure must be recorded first.
        Ledger before = AtMostOnce.abandonExpired(ledger, sight, token).orElse(ledger);
        long fence = Math.max(sight.clock(), before.fence() + 1);
        LastRun run = new LastRun(
                fence, token, before.last().tries(), info.after(before.last().info()));
        return new Answer(Kind.GRANTED, before.held(run), true, List.of());
    }

    /** The rule for a program whose node was restarted: it keeps the locks unless somebody else has had them since. */
    public static Answer resume(Ledger ledger, Sight sight, String token) {
        return begun(ledger, token)
                ? exec(ledger, sight, ledger.last().info(), token)
                : new Answer(Kind.WAITS, ledger, false, List.of());
    }

    private static boolean begun(Ledger ledger, String token) {
        return ledger.last().token().equals(token) && ledger.last().info().endedAt() == 0;
    }

    private static Ledger acceptFollowUps(Ledger ledger, List<Ask> asks) {
        Ledger accepted = ledger;
        for (Ask ask : asks) {
            if (ask.followUp().isPresent() && ask.followUp().get().neededIn(ledger)) {
                accepted = ask.followUp().get().acceptIn(accepted);
            }
        }
        return accepted;
    }

    /** The fence of a completed run that would do for a trigger. */
    private static long want(Ledger ledger, Ask ask, boolean running, Sight sight, Terms terms) {
        if (ask.followUp().isPresent()) {
            return ask.followUp().get().neededIn(ledger) ? nextRunAfter(sight.clock(), ledger) : 0;
        }
        long heard = sight.clock() - micros(sight.asked().minus(ask.heardAt()));
        long fence = ledger.fence();
        if ((heard <= fence && fence <= sight.clock()) || (running && !terms.queue())) {
            return fence; // the last run will do
        }
        // The arrival time is rounded up, and a fencing token in the future would cover triggers during its run.
        return nextRunAfter(Math.min(heard, sight.clock()), ledger);
    }

    /**
     * The lowest fencing token of a new run that starts after this time. The pending run's token is not enough: if the
     * ledger is outdated, that run may have completed already.
     */
    private static long nextRunAfter(long time, Ledger ledger) {
        return Math.max(time, Math.max(ledger.wanted(), ledger.fence() + 1));
    }

    /** What was wanted for a trigger that has come before. */
    private static Optional<Long> known(Ledger ledger, Map<String, Long> ids, String key, long clock, Terms terms) {
        return Optional.ofNullable(ids.getOrDefault(key, ledger.ids().get(key)))
                .filter(want -> clock - want < micros(terms.remember()));
    }

    private static Kind kind(Ledger ledger, long need, boolean running, Sight sight, String token) {
        if (need <= ledger.settled()) {
            return Kind.SETTLED;
        }
        if (ledger.pause().until() > sight.clock()) {
            return Kind.PAUSED;
        }
        if (sight.indexerTaken() || sight.groupTaken()) {
            return running && need <= ledger.fence() ? Kind.COVERED : Kind.WAITS;
        }
        boolean died = ledger.last().tries() >= MOST_DEATHS && need <= ledger.fence();
        return died && !ledger.last().token().equals(token) ? Kind.GIVEN_UP : Kind.GRANTED;
    }

    /** What one of several triggers has come to: what it wants may be settled, or covered, while the others' is not. */
    private static Kind of(long want, Kind all, Ledger ledger, boolean running) {
        if (want <= ledger.settled()) {
            return Kind.SETTLED;
        }
        return all == Kind.WAITS && running && want <= ledger.fence() ? Kind.COVERED : all;
    }

    /** The run that begins: named after the newest trigger that it answers. */
    private static LastRun run(
            Ledger ledger, Optional<Ledger.Request> asked, long need, long clock, Terms terms, String token) {
        LastRun last = ledger.last();
        boolean ours = last.token().equals(token);
        if (ours && need <= last.fence()) {
            return last; // its beginning was not confirmed: the same run begins now
        }
        boolean retracted = showsSettledRun(ledger);
        // An exec or socket lock that got in first has a larger fence, but did not answer the queued trigger.
        boolean queued = ledger.wanted() > last.fence() || last.info().kind() != RunKind.JOB || retracted;
        Ledger.Request by =
                asked.orElseGet(() -> queued ? ledger.next() : last.info().request());
        RunInfo info = unfinished(ledger) && !ours && !retracted
                ? last.info().repeatedBy(terms.node(), by, last, clock)
                : RunInfo.begun(terms.node(), by, ledger.owed() ? Reason.QUEUED : Reason.TRIGGER, clock);
        int failedAttempts = Retry.accepted(ledger).map(Retry::attempt).orElse(0);
        info = info.withAttempt(Math.max(info.attempt(), failedAttempts + 1));
        long fence = Math.max(clock, Math.max(last.fence() + 1, need));
        return new LastRun(fence, token, ours ? last.tries() : last.tries() + 1, info.after(last.info()));
    }

    /** After a retracted grant, {@code last} describes the run before it, which the next run does not repeat. */
    private static boolean showsSettledRun(Ledger ledger) {
        String outcome = ledger.last().info().outcome();
        return !outcome.isEmpty() && (!RunOutcome.isCutShort(outcome) || AtMostOnce.lastFailureWasAbandoned(ledger));
    }

    /** Whether the last run has not done what is wanted. An {@code exec} never does: its command is another. */
    private static boolean unfinished(Ledger ledger) {
        return ledger.settled() < ledger.fence()
                && ledger.fence() <= ledger.wanted()
                && ledger.last().info().kind() == RunKind.JOB;
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1000;
    }
}
