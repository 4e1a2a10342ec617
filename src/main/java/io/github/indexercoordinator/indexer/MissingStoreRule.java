package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockObservation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a node that lacks a lock store holds back a run that it could start. A lease in only one of two
 * stores is unknown to the other, which would grant a second one if the first store failed. Used from the job's context.
 */
final class MissingStoreRule {
    /** Limits the wait for better nodes, whose heartbeats may be outdated or which may be unable to start the job. */
    private static final Duration HEAD_START = Duration.ofSeconds(30);

    /** Caps the wait counted between polls. Polls are more frequent, so a longer gap means no node could start it. */
    private static final Duration MAX_COUNTED_GAP = Duration.ofSeconds(5);

    private final Optional<String> requiredStore;
    private final BooleanSupplier betterNodeExists;
    private Optional<Wait> wait = Optional.empty();

    /**
     * @param afterFence the fencing token of the job's last run
     * @param length for how long the run could have been started
     * @param checkedAt by the boot clock
     */
    private record Wait(long afterFence, Duration length, Duration checkedAt) {}

    /**
     * @param requiredStore the store without which this job never starts
     * @param betterNodeExists whether a node that may run the job reports both Redis and an optional MySQL
     */
    MissingStoreRule(Optional<String> requiredStore, BooleanSupplier betterNodeExists) {
        this.requiredStore = requiredStore;
        this.betterNodeExists = betterNodeExists;
    }

    /** Counts the time for which a run has been left to better nodes. Call it if nothing else keeps it from starting. */
    void recordWait(Ledger ledger, LockObservation locks) {
        if (!lacksRequiredStore(locks) && prefersOtherNode(locks)) {
            wait = Optional.of(new Wait(ledger.fence(), waited(ledger, locks), locks.readAt()));
        }
    }

    boolean holdsBack(Ledger ledger, LockObservation locks) {
        return lacksRequiredStore(locks)
                || (prefersOtherNode(locks) && waited(ledger, locks).compareTo(HEAD_START) < 0);
    }

    private boolean lacksRequiredStore(LockObservation locks) {
        return requiredStore.filter(locks.missingStores()::contains).isPresent();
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

    /** No run is due any more, so the next one gets a full head start. */
    void reset() {
        wait = Optional.empty();
    }
}
