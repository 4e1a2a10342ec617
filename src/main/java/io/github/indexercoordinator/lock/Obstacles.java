package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The locks that keep a run from starting, in any store.
 *
 * @param holders the other owners, starting with those of the job's own lock
 * @param jobTaken whether another owner has the job's own lock
 * @param groupTaken whether another owner has a group's lock, or one in {@link LockTerms#yieldsTo}
 * @param heldBack whether another owner has a lock in {@link LockTerms#yieldsTo}, such as a deployment's
 * @param storesWithOwnLocks the stores in which an earlier attempt has left a lock with the caller's token
 */
record Obstacles(
        List<Holder> holders,
        boolean jobTaken,
        boolean groupTaken,
        boolean heldBack,
        Set<LockStore> storesWithOwnLocks) {
    /** How soon a lock is read again if it has lapsed or has no expiry. */
    private static final Duration POLL_INTERVAL_WITHOUT_TTL = Duration.ofSeconds(2);

    /**
     * @param views each store's view of the {@linkplain LockTerms#observed observed} locks. The reply to a write
     *     contains only the locks that the write takes.
     */
    static Obstacles in(Map<LockStore, View> views, Map<LockStore, Copy> copies, LockTerms terms, String token) {
        List<String> names = terms.observed();
        List<Holder> ofJob = new ArrayList<>();
        List<Holder> ofOthers = new ArrayList<>();
        boolean awaited = copies.values().stream().map(Copy::ledger).anyMatch(AwaitedByRun::isMarked);
        boolean heldBack = false;
        Set<LockStore> ours = new HashSet<>();
        for (Map.Entry<LockStore, View> view : views.entrySet()) {
            LockStore store = view.getKey();
            List<Lock> locks = view.getValue().locks();
            for (int i = 0; i < locks.size(); i++) {
                Lock lock = locks.get(i);
                if (lock.owner().equals(token)) {
                    ours.add(store);
                } else if (!lock.owner().isEmpty()
                        && !lock.owner().equals(Reservation.ownerFor(names.get(0)))
                        && !(awaited && names.get(i).equals(Reservation.FLEET))) {
                    Ledger ledger =
                            i == 0 ? copies.getOrDefault(store, Copy.NONE).ledger() : Ledger.NONE;
                    (i == 0 ? ofJob : ofOthers)
                            .add(Holder.of(
                                    names.get(i),
                                    lock,
                                    store.name(),
                                    ledger,
                                    view.getValue().clockMicros()));
                    heldBack |= i >= terms.names().size();
                }
            }
        }
        List<Holder> all = Stream.concat(ofJob.stream(), ofOthers.stream()).toList();
        return new Obstacles(all, !ofJob.isEmpty(), !ofOthers.isEmpty(), heldBack, ours);
    }

    /** Whether an external program has the job's own lock. */
    boolean heldExternally() {
        return jobTaken
                && holders.stream()
                        .anyMatch(holder -> holder.name().equals(holders.get(0).name()) && holder.external());
    }

    /** Whether the job's own lock has lapsed, and no store shows a lease for it. */
    boolean hasLapsed() {
        return jobTaken
                && holders.stream()
                        .filter(holder -> holder.name().equals(holders.get(0).name()))
                        .allMatch(Holder::hasLapsed);
    }

    /** Whether the job's own lock is taken, and neither a store's ledger nor the merged one records its holder. */
    boolean unrecorded(Ledger merged) {
        return jobTaken && Holder.noneIsRecorded(holders, merged);
    }

    /** The time until all of these locks have expired, unless they are renewed. */
    Duration timeUntilExpiry() {
        return holders.stream()
                .map(holder -> holder.expiresIn().orElse(POLL_INTERVAL_WITHOUT_TTL))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }
}
