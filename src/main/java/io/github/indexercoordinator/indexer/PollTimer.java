package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.indexer.PollPolicy.Poll;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.Timers;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The single timer for a job's next poll of the lock stores, set as {@link PollPolicy} decides. Used from the job's
 * context.
 */
final class PollTimer {
    static final Duration RETRY_AFTER_ERROR = Duration.ofSeconds(1);

    private final Supplier<PollPolicy> policy;
    private final Runnable onDue;
    private final RepeatingTimer timer;
    private final BootClock clock;
    private final RandomGenerator random;

    private boolean scheduled;
    private Duration dueAt = Duration.ZERO;
    private Duration lastPoll = Duration.ZERO;
    private Duration turnAt = Duration.ZERO;
    private boolean stopped;

    /** @param policy supplies the policy for the job's current settings */
    PollTimer(Supplier<PollPolicy> policy, Runnable onDue, Timers timers, BootClock clock, RandomGenerator random) {
        this.policy = policy;
        this.onDue = onDue;
        timer = RepeatingTimer.of(timers, "a job's poll", () -> RETRY_AFTER_ERROR, this::poll);
        this.clock = clock;
        this.random = random;
    }

    /** Schedules the poll that the current policy chooses, as in {@code schedule(PollPolicy::routine)}. */
    void schedule(Function<PollPolicy, Poll> choice) {
        PollPolicy current = policy.get();
        Poll poll = choice.apply(current);
        Duration now = clock.now();
        boolean earlierPollStays =
                scheduled && !poll.mayPostpone() && now.plus(poll.delay()).compareTo(dueAt) >= 0;
        if (stopped || earlierPollStays) {
            return;
        }
        Duration jitter = Duration.ofMillis(poll.jitterMs() == 0 ? 0 : random.nextInt(poll.jitterMs()));
        dueAt = current.dueAt(poll, jitter, now, lastPoll);
        timer.startAfter(dueAt.minus(now));
        scheduled = true;
    }

    /** Runs a poll. Its result schedules the next poll, so the timer repeats by itself only after an exception. */
    private void poll() {
        scheduled = false;
        onDue.run();
        if (!scheduled) {
            timer.cancel();
        }
    }

    /**
     * Polls after this wait, which lets other jobs of the group go first. Until then, {@link #waitForTurn} also holds
     * back new triggers.
     */
    void takeTurnIn(Duration wait) {
        Duration delay = wait.plusMillis(random.nextInt(PollPolicy.TURN_JITTER_MS));
        turnAt = clock.now().plus(delay);
        schedule(any -> Poll.in(delay, 0));
    }

    /** Returns whether other jobs of the group still go first. If so, schedules the next poll for this job's turn. */
    boolean waitForTurn() {
        Duration left = turnAt.minus(clock.now());
        boolean waits = left.compareTo(Duration.ZERO) > 0;
        if (waits) {
            schedule(any -> Poll.in(left, 0));
        }
        return waits;
    }

    /** Records the time of a poll. A poll also counts if it is skipped because this node is running the job. */
    void polled() {
        lastPoll = clock.now();
    }

    /** Cancels the next poll and ignores further requests. */
    void stop() {
        stopped = true;
        timer.cancel();
    }
}
