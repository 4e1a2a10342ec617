package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Decision.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How a {@link Race} ended. An {@link Answer} holds the decision for each trigger that took part. */
public sealed interface RaceOutcome {
    /** The caller holds the locks, and must start the run or release them. */
    record Granted(Grant grant, Answer answer) implements RaceOutcome {}

    /**
     * No run starts here now: a lock is held, the job is paused, no run is pending, or an interrupted run was given up.
     * Queued triggers are stored.
     *
     * @param blockedFor the time until the locks expire unless they are renewed, or until the pause ends
     */
    record Refused(Answer answer, List<Holder> holders, Duration blockedFor) implements RaceOutcome {
        /** The holder of the job's own lock, or else of the first other lock that is taken. */
        public Optional<Holder> holder() {
            return holders.stream().findFirst();
        }
    }

    /**
     * No trigger is decided, usually because too few lock stores responded in time. The other causes are a ledger in a
     * newer format and persistent write conflicts.
     */
    record Unavailable(Duration retryIn) implements RaceOutcome {}

    /**
     * A lock that looks free may be in use, as after a data loss. No lock is granted until its holder has had time to
     * restore it.
     *
     * @param queued present if the triggers are stored, so that they run after the wait
     */
    record Recovering(Duration retryIn, Optional<Answer> queued) implements RaceOutcome {}
}
