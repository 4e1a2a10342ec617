package io.github.indexercoordinator.cli.trigger;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.cli.trigger.ObservedRun.Origin;
import io.github.indexercoordinator.cli.trigger.ObservedRun.Stage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the run that answers a trigger, which is the run whose outcome the caller receives. Follows that run
 * through takeovers and retries. Observations may be missing, repeated or out of order. Pure logic, without clocks or
 * connections; not thread-safe.
 */
final class AwaitedRun {
    private final String triggerId;
    /** The smallest fencing token of a run that answers the trigger. */
    private Optional<Long> wanted = Optional.empty();
    /** Whether the trigger was seen waiting, so that the next run answers it, whichever id that run carries. */
    private boolean queued;
    /** Whether a newer trigger replaced a retry. The retries of that trigger are not followed. */
    private boolean superseded;

    /**
     * The fencing token of the run during which the trigger was skipped. That run cannot answer the trigger, but its
     * repeat can.
     */
    private long skippedDuring;

    private @Nullable ObservedRun current;

    AwaitedRun(String triggerId) {
        this.triggerId = triggerId;
    }

    void wants(long fence) {
        wanted = Optional.of(Math.min(fence, wanted.orElse(fence)));
    }

    void queued(long fence) {
        wants(fence);
        queued = true;
    }

    void skippedDuring(long fence) {
        skippedDuring = fence;
    }

    /** Whether the trigger is queued, or a run that answers it has been observed. */
    boolean following() {
        return queued || current != null;
    }

    /** Records an observation, and returns whether it adds information about the awaited run. */
    @CanIgnoreReturnValue
    boolean observe(ObservedRun run) {
        if (verdict().isPresent() || !advances(run)) {
            return false;
        }
        superseded |= current != null && current.stage() == Stage.AWAITS_RETRY && run.origin() != Origin.RETRY;
        current = run;
        return true;
    }

    private boolean advances(ObservedRun run) {
        if (skippedDuring > 0 && run.fence() == skippedDuring) {
            return false;
        }
        if (current != null && run.fence() == current.fence()) {
            return run.stage().compareTo(current.stage()) > 0;
        }
        if (run.origin() == Origin.OTHER_COMMAND || run.fence() < wanted.orElse(0L)) {
            return false;
        }
        boolean named = run.triggerId().equals(triggerId);
        if (current == null) {
            return named || queued || wanted.equals(Optional.of(run.fence()));
        }
        if (run.fence() < current.fence()) {
            // With Redlock, the loser of a race may have published a grant with a larger fencing token than the
            // winner's.
            return named && run.stage() == Stage.FINAL;
        }
        // If the end of the followed run was missed, an unrelated later run must not replace it.
        boolean itsRetry = run.origin() == Origin.RETRY && run.triggerId().equals(current.triggerId());
        return named || current.stage() != Stage.RUNNING || run.origin() == Origin.REPEAT || itsRetry;
    }

    /** Whether {@code run} is a job run that is newer than the followed run. */
    boolean isBehind(ObservedRun run) {
        return current != null && run.origin() != Origin.OTHER_COMMAND && run.fence() > current.fence();
    }

    boolean started() {
        return current != null;
    }

    boolean awaitsRetry() {
        return current != null && current.stage() == Stage.AWAITS_RETRY;
    }

    /** The final outcome, once it is known. */
    Optional<Verdict> verdict() {
        return Optional.ofNullable(current)
                .filter(run -> run.stage() == Stage.FINAL || (superseded && run.stage() == Stage.AWAITS_RETRY))
                .map(ObservedRun::verdict);
    }

    /** The result if the lock stays free although the run has not completed; empty if no run has started yet. */
    Optional<Verdict> notRepeated() {
        return Optional.ofNullable(current)
                .map(run -> run.outcome().isCutShort()
                        ? Verdict.result(run.verdict().exitCode(), run.outcome() + ", and no node has repeated the run")
                        : Verdict.result(
                                ExitCode.LOCK_LOST, "the run lost its lock or its node, and no node has repeated it"));
    }
}
