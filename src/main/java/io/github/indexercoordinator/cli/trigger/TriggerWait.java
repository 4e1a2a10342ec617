package io.github.indexercoordinator.cli.trigger;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.client.TriggerRequest;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.CoordinatorEvent.Queued;
import io.github.indexercoordinator.event.EventReader;
import io.github.indexercoordinator.event.PublishedEvent;
import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.monitor.history.History;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a node's decision on a trigger for one job and, with {@code --wait}, for the outcome of its run. Events
 * can be lost, so it also polls the ledger. Used from one Vert.x context.
 */
final class TriggerWait {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    /**
     * How long to wait without progress. It is longer than a healthy node takes to answer, or to repeat a run whose
     * lock is free.
     */
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(10);
    /**
     * How long to wait for a queued trigger that a store has lost. A node that remembers the trigger stores it again
     * within about one TTL.
     */
    private static final Duration RESTORE_TIME = Duration.ofMinutes(5);

    private static final Verdict COVERED =
            Verdict.result(ExitCode.HELD, "skipped: another run has covered this trigger");

    /** Access to the fleet for this trigger and job. */
    interface Source {
        /** Reads the ledger; fails if it is unreachable. */
        Future<TriggerState> state();

        /** The job's recent events, newest first; fails if they are unreachable. */
        Future<History.Page> history(TriggerState state);

        /**
         * Sends the trigger to one node over HTTP. Completes with the node's decision, if it made one in time.
         *
         * @param reason why the trigger is sent over HTTP instead of only through Redis
         */
        Future<Optional<JsonObject>> askNode(String reason);

        /** Reports that the node keeps the trigger until a lock store responds. Only that node is asked meanwhile. */
        default void waitsForStore() {}
    }

    private final String job;
    private final TriggerRequest request;
    private final Source source;
    private final Timers timers;
    private final RepeatingTimer polls;
    private final BootClock clock;
    private final Consumer<PublishedEvent> listener;
    private final TriggerAnswers answers;
    private final AwaitedRun run;
    private final Promise<Verdict> verdict = Promise.promise();
    private Duration lastProgress;
    private boolean started;
    /** Null until the trigger is sent over HTTP. */
    private @Nullable String whyNodeWasAsked;

    private boolean lacksRedis;
    private boolean requestInFlight;
    private boolean mayHaveUncountedNodes;
    /** Whether the ledger has shown the trigger. */
    private boolean stored;
    /**
     * The boot clock time until which the node lets the trigger wait for a lock store; null unless the node has done
     * so.
     */
    private @Nullable Duration storeWaitEnd;

    /**
     * Creates the wait. It starts with {@link #published}, {@link #publishingFailed} or {@link #askNode}.
     *
     * @param listener receives the events that concern this trigger
     */
    TriggerWait(
            String job,
            TriggerRequest request,
            Source source,
            Timers timers,
            BootClock clock,
            Consumer<PublishedEvent> listener) {
        this.job = job;
        this.request = request;
        this.source = source;
        this.timers = timers;
        polls = RepeatingTimer.of(
                timers, "the poll of the trigger's state", () -> POLL_INTERVAL, this::pollUnlessDecided);
        this.clock = clock;
        this.listener = listener;
        answers = new TriggerAnswers(job, request.id());
        run = new AwaitedRun(request.id());
        lastProgress = clock.now();
    }

    /** Completes with the result of the trigger. Never fails. */
    Future<Verdict> verdict() {
        return verdict.future();
    }

    boolean paused() {
        return answers.skippedAs(SkipReason.PAUSED);
    }

    boolean isRepeat() {
        return answers.isRepeat();
    }

    /** Starts waiting after Redis has delivered the trigger to this many subscribers. */
    void published(long subscribers) {
        start();
        answers.expect(subscribers);
        evaluateAnswers();
    }

    /**
     * Keeps waiting for an answer through Redis if no node can be reached over HTTP. A cluster counts only the
     * subscribers of one server, and just after the slot has moved, the nodes are on a different one.
     */
    void allowForUncountedNodes() {
        mayHaveUncountedNodes = true;
        answers.expect(1);
    }

    /** Sends the trigger over HTTP, because it could not be published. */
    void publishingFailed(String reason) {
        lacksRedis = true;
        askNode(reason);
    }

    /** Sends the trigger over HTTP. It keeps its id, so it cannot cause a second run. */
    void askNode(String reason) {
        start();
        whyNodeWasAsked = reason;
        requestInFlight = true;
        source.askNode(reason)
                .onSuccess(decision -> {
                    requestInFlight = false;
                    lastProgress = clock.now();
                    answers.expect(1);
                    decision.flatMap(EventReader::read).ifPresent(this::onEvent);
                })
                .onFailure(cause -> {
                    requestInFlight = false;
                    HttpFailure failure = new HttpFailure(reason, lacksRedis, cause);
                    if (!confirmed() && !keepsWaitingAfter(failure)) {
                        decide(failure.verdict(answers));
                    }
                });
    }

    /**
     * Whether to keep waiting after a failed HTTP request. A call that waits for a lock store also waits through a
     * restart of its node.
     */
    private boolean keepsWaitingAfter(HttpFailure failure) {
        if (request.waitsForStore()) {
            failure.remainingWait().ifPresent(this::waitForStore);
        }
        if (failure.isFinal()) {
            return false;
        }
        if (storeWaitEnd == null) {
            return mayHaveUncountedNodes;
        }
        return clock.now().compareTo(storeWaitEnd) < 0;
    }

    private void waitForStore(Duration remaining) {
        if (storeWaitEnd == null) {
            source.waitsForStore();
        }
        storeWaitEnd = clock.now().plus(remaining);
        if (remaining.compareTo(POLL_INTERVAL) < 0) {
            timers.after(remaining, this::poll); // The last try, before the node drops the trigger.
        }
    }

    private void start() {
        if (started) {
            return;
        }
        started = true;
        lastProgress = clock.now();
        request.waitTimeout()
                .ifPresent(limit -> timers.after(
                        limit,
                        () -> decide(
                                confirmed()
                                        ? Verdict.result(
                                                ExitCode.ELAPSED, "did not finish within " + TimeText.fine(limit))
                                        : Verdict.refusal(ExitCode.ELAPSED, unanswered(limit)))));
        polls.start();
    }

    /** Handles an event of the fleet, and ignores it if it does not concern this trigger. */
    void onEvent(PublishedEvent published) {
        CoordinatorEvent event = published.event();
        if (decided() || !event.indexer().map(job::equals).orElse(true)) {
            return;
        }
        boolean answer = answers.add(published);
        if (answer && event instanceof Queued queued) {
            run.queued(queued.minFencingToken());
        }
        boolean progress = ObservedRun.of(event).filter(run::observe).isPresent();
        if (answer || progress) {
            listener.accept(published);
            lastProgress = clock.now();
            evaluateAnswers();
        }
    }

    private void evaluateAnswers() {
        if (confirmed() && !request.waits()) {
            if (!awaitsWinner()) {
                decide(Verdict.result(ExitCode.DONE, confirmation()));
            }
        } else if (answers.skippedAs(SkipReason.GIVEN_UP)) {
            answers.refusal().ifPresent(this::decide);
        } else if (run.following()) {
            run.verdict().ifPresent(this::decide);
        } else if (answers.complete() || answers.skippedAs(SkipReason.DUPLICATE)) {
            poll();
        }
    }

    /**
     * Whether to wait for the answer of the node that won the race. A losing node can answer first, and its skip alone
     * would read as if an older run had blocked the trigger.
     */
    private boolean awaitsWinner() {
        return answers.skippedAs(SkipReason.HELD) && !run.following() && expectsMoreAnswers();
    }

    private boolean expectsMoreAnswers() {
        return !answers.complete() && !silentFor(POLL_INTERVAL);
    }

    private String confirmation() {
        return Stream.of(SkipReason.DISABLED, SkipReason.PAUSED)
                .filter(reason -> !run.following() && answers.skippedAs(reason))
                .map(reason -> "no run starts, because the job is " + reason.label())
                .findFirst()
                .orElse("trigger confirmed");
    }

    private boolean confirmed() {
        return answers.confirmed() || run.following() || stored;
    }

    private void pollUnlessDecided() {
        if (decided()) {
            polls.cancel();
        } else {
            poll();
        }
    }

    private void poll() {
        if (requestInFlight || decided()) {
            return;
        }
        if (storeWaitEnd != null && !confirmed() && clock.now().compareTo(storeWaitEnd.plus(PROGRESS_TIMEOUT)) < 0) {
            askNode(requireNonNull(whyNodeWasAsked));
            return;
        }
        requestInFlight = true;
        Future.succeededFuture()
                .compose(now -> source.state())
                .compose(state -> learn(state).map(state))
                .onComplete(polled -> {
                    requestInFlight = false;
                    if (!decided()) {
                        evaluate(Optional.ofNullable(polled.result()));
                    }
                });
    }

    private Future<Void> learn(TriggerState state) {
        stored |= state.accepted();
        if (state.skipped()) {
            state.wanted().ifPresent(run::skippedDuring);
        } else if (state.waitedForLastRun() && answers.skippedAs(SkipReason.HELD)) {
            // A node also answers "held" if an id is resent during the run that it was queued for.
            state.last().map(ObservedRun::fence).ifPresent(run::queued);
        }
        boolean skipped = skip(Optional.of(state)).isPresent() && !run.following();
        if (!skipped) {
            state.wanted().ifPresent(state.done() ? run::wants : run::queued);
        }
        // A finished run with this trigger's id may stem from an earlier use of that id, which the nodes no longer
        // remember.
        Optional<ObservedRun> last = state.last()
                .filter(newest ->
                        state.accepted() || run.following() || !newest.outcome().isRecorded());
        boolean ourSuccess = last.filter(newest -> newest.triggerId().equals(request.id())
                        && newest.verdict().exitCode() == ExitCode.DONE)
                .isPresent();
        boolean needsHistory = request.waits() && state.done() && !ourSuccess && !followsRetries(state);
        Future<Void> replayed = needsHistory ? replayHistory(state, skipped) : Future.succeededFuture();
        return replayed.map(ready -> {
            if (state.accepted() || run.following()) {
                state.previous().ifPresent(run::observe);
            }
            last.filter(run::observe).ifPresent(news -> lastProgress = clock.now());
            return null;
        });
    }

    /** Finds a run that the ledger has replaced by a later one, and the output of a failed run. */
    private Future<Void> replayHistory(TriggerState state, boolean skipped) {
        return source.history(state)
                .map(page -> {
                    List<PublishedEvent> events = new ArrayList<>(page.published());
                    Collections.reverse(events);
                    for (PublishedEvent published : events) {
                        ObservedRun.of(published.event()).ifPresent(past -> {
                            if (page.completeFrom(published.event().at()) && !skipped) {
                                // The history reaches back to before the trigger, so the next job run in it is the
                                // answer.
                                state.wanted()
                                        .filter(wanted -> past.fence() < wanted)
                                        .ifPresent(run::queued);
                            }
                            if (run.observe(past)) {
                                listener.accept(published);
                            }
                        });
                    }
                    return page;
                })
                .otherwiseEmpty()
                .mapEmpty();
    }

    /**
     * Decides the result if the answers and the polled state are sufficient.
     *
     * @param state empty if the ledger is unreachable
     */
    private void evaluate(Optional<TriggerState> state) {
        if (!confirmed()) {
            evaluateUnconfirmed();
        } else if (!request.waits() || run.verdict().isPresent()) {
            evaluateAnswers();
        } else if (state.flatMap(TriggerState::cancelledBy).isPresent()) {
            decide(Verdict.result(
                    ExitCode.LOCK_LOST,
                    "cancelled by " + state.get().cancelledBy().get()));
        } else if (run.following()) {
            state.ifPresentOrElse(this::evaluateRun, () -> lastProgress = clock.now());
        } else if (skip(state).isPresent()) {
            // The node that won the race for this trigger may not have answered yet.
            if (!expectsMoreAnswers()) {
                skip(state).ifPresent(this::decide);
            }
        } else if (state.isPresent() && !stored) {
            // A node does not store the id if the run that covers it has both started and ended before the node
            // decides.
            decide(COVERED);
        } else if (state.isPresent()) {
            decide(
                    Verdict.result(
                            ExitCode.UNAVAILABLE,
                            "this trigger has already run, but the outcome is unknown: it is no longer in the ledger or the history"));
        } else if (silentFor(PROGRESS_TIMEOUT)) {
            decide(Verdict.result(
                    ExitCode.UNAVAILABLE,
                    "this trigger has already run, but no lock store is available to read the outcome"));
        }
    }

    /**
     * Returns the result for a skipped trigger. It also checks the ledger, which shows a skip whose event was lost or
     * went to an earlier call with this id.
     */
    private Optional<Verdict> skip(Optional<TriggerState> state) {
        return answers.skip().or(() -> state.filter(TriggerState::skipped).map(skipped -> COVERED));
    }

    private void evaluateUnconfirmed() {
        if (!answers.complete() && !silentFor(PROGRESS_TIMEOUT)) {
            return;
        }
        Optional<Verdict> refusal = answers.refusal();
        if (whyNodeWasAsked == null && request.waitsForStore() && answers.skippedAs(SkipReason.UNAVAILABLE)) {
            // The local node may keep the call waiting, although another node has refused it.
            askNode("a lock store is unavailable");
        } else if (refusal.isPresent() || whyNodeWasAsked != null) {
            decide(refusal.orElseGet(() ->
                    Verdict.refusal(ExitCode.UNAVAILABLE, unanswered(PROGRESS_TIMEOUT) + "; the job may not run")));
        } else {
            askNode(unanswered(PROGRESS_TIMEOUT));
        }
    }

    private void evaluateRun(TriggerState state) {
        boolean finished = state.done() && !followsRetries(state);
        boolean queued = !run.started() && !state.lost();
        boolean betweenAttempts = run.awaitsRetry() && state.retryPending();
        if (!finished && (state.locked() || queued || betweenAttempts)) {
            lastProgress = clock.now();
        } else if (finished && silentFor(PROGRESS_TIMEOUT)) {
            decide(Verdict.result(ExitCode.UNAVAILABLE, "the run has finished, but its outcome is unknown"));
        } else if (run.started() && silentFor(PROGRESS_TIMEOUT)) {
            run.notRepeated().ifPresent(this::decide);
        } else if (silentFor(RESTORE_TIME)) {
            decide(Verdict.result(
                    ExitCode.UNAVAILABLE, "the lock store has lost the queued trigger; the job may not run"));
        }
    }

    /** Whether the job's pending retry concerns the awaited run, and not a later trigger's. */
    private boolean followsRetries(TriggerState state) {
        return state.retryPending()
                && run.following()
                && state.last().filter(run::isBehind).isEmpty();
    }

    private static String unanswered(Duration limit) {
        return "no node confirmed the trigger within " + TimeText.fine(limit);
    }

    private boolean silentFor(Duration time) {
        return clock.now().minus(lastProgress).compareTo(time) >= 0;
    }

    private boolean decided() {
        return verdict.future().isComplete();
    }

    private void decide(Verdict result) {
        verdict.tryComplete(result);
    }
}
