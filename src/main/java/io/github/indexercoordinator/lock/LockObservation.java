package io.github.indexercoordinator.lock;

import java.time.Duration;
import java.util.List;

/**
 * The state of a job's locks in all lock stores that responded to one read.
 *
 * @param jobTaken whether another owner holds the job's lock in any store, or this node's own run is not yet released
 * @param unrecordedHolder whether that owner is not in the job's ledger, as with an {@code exec} of several jobs
 * @param groupTaken whether another owner holds the lock of one of the job's groups, or a lock in
 *     {@link LockTerms#yieldsTo}
 * @param clockMicros the latest of the stores' clocks, since 1970
 * @param earliestClockMicros the earliest of the stores' clocks, but at most a minute before the latest. Within that
 *     limit, a run that another node acquires from these stores after this read has a larger fencing token.
 * @param missingClockMicros what the latest clock of the missing stores showed at least, at {@code readAt}; 0 if unknown
 * @param undatedFence fencing tokens up to this one do not show when their run started; see {@link StoreClockWatch}
 * @param readAt when the read was sent, by the boot clock
 * @param missingStores the names of the stores that did not reply to the read, or to a later write
 * @param doubt why the stores that responded cannot show whether the last run is alive
 */
public record LockObservation(
        boolean jobTaken,
        boolean unrecordedHolder,
        boolean groupTaken,
        long clockMicros,
        long earliestClockMicros,
        long missingClockMicros,
        long undatedFence,
        Duration readAt,
        List<String> missingStores,
        Doubt doubt) {
    /** While there is a doubt, no run starts and none is abandoned. */
    public enum Doubt {
        NONE,
        /** The store that grants the lock has not responded. */
        NO_GRANTOR,
        /** The job's lock has lapsed in MySQL, and no store shows a lease. Its run covers no new trigger. */
        LAPSED
    }

    /** Whether the store that grants the lock has not responded, so that triggers can only be queued. */
    public boolean lacksGrantor() {
        return doubt == Doubt.NO_GRANTOR;
    }

    /** A copy in which a group's lock is taken, so that triggers are queued instead of run. */
    public LockObservation blocked() {
        return new LockObservation(
                jobTaken,
                unrecordedHolder,
                /* groupTaken= */ true,
                clockMicros,
                earliestClockMicros,
                missingClockMicros,
                undatedFence,
                readAt,
                missingStores,
                doubt);
    }

    /** Whether the lock has a lease, whose holder may be the ledger's last run. */
    boolean heldByLastRun() {
        return jobTaken && !unrecordedHolder && doubt != Doubt.LAPSED;
    }
}
