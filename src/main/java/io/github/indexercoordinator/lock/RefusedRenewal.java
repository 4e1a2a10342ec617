package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.Lease.Loss;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides what a store's refusal of a heartbeat means for the {@link Lease}. Has no side effects.
 *
 * @param locks the run's locks as the store returned them
 * @param stored the store's ledger
 * @param held whether the lease in this store had not expired yet
 * @param dispensable whether the other stores alone keep the lease valid
 */
record RefusedRenewal(LastRun run, List<LockStore.Lock> locks, Copy stored, boolean held, boolean dispensable) {
    /** Why the lease is lost; empty if it continues. */
    Optional<Loss> loss(boolean secondHolderIsAlive) {
        if (isRevoked()) {
            return Optional.of(Loss.REVOKED);
        }
        // If a store that held this run's locks has a later run, the locks were revoked or lost, and then granted
        // again.
        boolean replaced = isSuperseded() && held;
        if (secondHolderIsAlive || (isDisplaced() && (replaced || !dispensable))) {
            Loss lossIfFree = stored.ledger().last().ownerToken().isEmpty() ? Loss.REVOKED : Loss.MISSING;
            return Optional.of(locksOfOthers().isEmpty() ? lossIfFree : Loss.TAKEN);
        }
        return Optional.empty();
    }

    /**
     * Whether the run is revoked and no later run can have started, so that its locks may be renewed until it stops.
     */
    boolean allowsKeepingRevokedLocks() {
        boolean merelyExpired =
                !held && dispensable && !stored.newerFormat() && stored.ledger().fence() <= run.fence() + 1;
        return isRevoked() && (hasAllLocks() || merelyExpired);
    }

    /** Whether another owner has one of the locks in this store, or has had it since the grant. */
    boolean isDisplaced() {
        return !locksOfOthers().isEmpty() || (owners().contains("") && isSuperseded());
    }

    /** The locks that have a different owner token. This includes the run's own locks if they are marked as revoked. */
    List<LockStore.Lock> locksOfOthers() {
        return locks.stream().filter(lock -> lock.heldByOther(run.ownerToken())).toList();
    }

    /** Whether all locks have this run's token, or all have its revoked form. */
    boolean hasAllLocks() {
        return owners().equals(Set.of(run.ownerToken()))
                || owners().equals(Set.of(OwnerToken.REVOKED + run.ownerToken()));
    }

    /**
     * Whether the locks or the ledger show a revocation. A store that missed the revocation still has this run's locks,
     * but receives the ledger that records it.
     */
    private boolean isRevoked() {
        return owners().contains(OwnerToken.REVOKED + run.ownerToken())
                || (stored.ledger().last().ownerToken().isEmpty()
                        && stored.ledger().fence() == run.fence() + 1);
    }

    private boolean isSuperseded() {
        return stored.newerFormat() || stored.ledger().fence() > run.fence();
    }

    private Set<String> owners() {
        return locks.stream().map(LockStore.Lock::owner).collect(Collectors.toSet());
    }
}
