package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.TriggerRequest;
import java.time.Duration;

/**
 * Computes how long a node waits before it starts a run, so that other nodes can start it first. Without this wait, the
 * node whose clock is ahead would win every schedule slot, even if it is busy or broken. Has no side effects.
 */
public final class HeadStart {
    /** The wait of the node on which the job has just failed, for a retry and for a schedule slot. */
    public static final Duration AFTER_FAILURE = Duration.ofSeconds(2);

    /**
     * The wait for each run that is in progress on the node. It must exceed the usual clock skew, so that a node with
     * one run fewer goes first.
     */
    private static final Duration PER_RUN = Duration.ofMillis(500);

    private HeadStart() {}

    static boolean hasJustFailedOn(String node, Ledger ledger) {
        RunInfo.Failures failures = ledger.last().info().failures();
        return failures.times() > 0 && failures.node().equals(node);
    }

    /**
     * Returns the wait of a node that has this many other runs in progress. The wait is capped at one to two seconds,
     * by a hash of the node, job and slot. If all nodes had the same cap, the node whose clock is ahead would again win
     * every job once they are all busy.
     */
    static Duration whenBusy(int runs, String node, String job, String slotId) {
        long half = AFTER_FAILURE.toMillis() / 2;
        long hash = Long.parseUnsignedLong(TriggerRequest.key(node + " " + job + " " + slotId), 16);
        return Duration.ofMillis(Math.min(runs * PER_RUN.toMillis(), half + Math.floorMod(hash, half)));
    }
}
