package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockObservation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Leaves a run for up to 30 seconds to a node that can use both lock stores, if this node cannot. A run that holds its
 * locks in both survives the outage of either. Used from the job's context.
 */
final class MissingStoreRule {
    /**
     * The longest wait for a node that can use both stores. The wait is limited, because that node's report may be
     * outdated, or the node may be unable to start the job.
     */
    private static final Duration HEAD_START = Duration.ofSeconds(30);

    /**
     * The most that the time between two polls counts toward the wait. A node that holds back a run polls more often
     * than this, so a longer gap means that something else kept all nodes from starting the run.
     */
    private static final Duration MAX_COUNTED_GAP = Duration.ofSeconds(5);

    private final BooleanSupplier betterNodeExists;
    private Optional<Wait> wait = Optional.empty();

    /**
     * The time for which this node has left the next run to other nodes.
     *
     * @param afterFence the fencing token of the job's last run; a newer run restarts the wait
     * @param length how long other nodes have had to start the run
     * @param checkedAt when the length was last updated, by the boot clock
     */
    private record Wait(long afterFence, Duration length, Duration checkedAt) {}

    /**
     * @param betterNodeExists whether another node that may run the job reports that it can use both Redis and the
     *     optional MySQL store
     */
    MissingStoreRule(BooleanSupplier betterNodeExists) {
        this.betterNodeExists = betterNodeExists;
    }

    /**
     * Adds to the time for which the run has been left to nodes that can use both stores. Call it only if nothing else
     * keeps the run from starting.
     */
    void recordWait(Ledger ledger, LockObservation locks) {
        if (prefersOtherNode(locks)) {
            wait = Optional.of(new Wait(ledger.fence(), waited(ledger, locks), locks.readAt()));
        }
    }

    boolean holdsBack(Ledger ledger, LockObservation locks) {
        return prefersOtherNode(locks) && waited(ledger, locks).compareTo(HEAD_START) < 0;
    }

    private boolean prefersOtherNode(LockObservation locks) {
        return !locks.missingStores().isEmpty() && betterNodeExists.getAsBoolean();
    }

    private Duration waited(Ledger ledger, LockObservation locks) {
        return wait.filter(earlier -> earlier.afterFence() == ledger.fence())
                .map(earlier -> earlier.length()
                        .plus(Collections.min(List.of(locks.readAt().minus(earlier.checkedAt()), MAX_COUNTED_GAP))))
                .orElse(Duration.ZERO);
    }

    /** Resets the wait when no run is due any more, so that other nodes get the full head start for the next run. */
    void reset() {
        wait = Optional.empty();
    }
}
