package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Lock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Who has a lock, as one store showed it.
 *
 * @param name of the lock
 * @param owner the token in it; of another program's at most 200 characters
 * @param left how long it stands if nobody renews it; empty: it has no end
 * @param store that showed it
 * @param run what is known of the holder's run; empty when it is no run of this indexer
 * @param intoRun how long that run had been going on; empty with it
 */
public record Holder(
        String name,
        String owner,
        Optional<Duration> left,
        String store,
        Optional<RunInfo> run,
        Optional<Duration> intoRun) {

    /** @param ledger what the same store remembers of this lock's indexer */
    static Holder of(String name, Lock lock, String store, Ledger ledger, long clock) {
        boolean known = lock.owner().equals(ledger.last().token());
        return new Holder(
                name,
                lock.owner(),
                lock.left(),
                store,
                known ? Optional.of(ledger.last().info()) : Optional.empty(),
                known
                        ? Optional.of(Duration.ofMillis(Math.max(0, (clock - ledger.fence()) / 1000)))
                        : Optional.empty());
    }

    /** Whether none of these holders is the last run in its own store's ledger, or in the merged one. */
    static boolean noneIsRecorded(List<Holder> holders, Ledger merged) {
        return holders.stream()
                .noneMatch(holder -> holder.run.isPresent()
                        || holder.owner.equals(merged.last().token()));
    }

    /** The holder's node; empty for another program, and for a lock that was taken away. */
    public Optional<String> node() {
        return run.map(RunInfo::node).or(() -> OwnerToken.node(owner));
    }

    /** Whether the lock was taken away, and only keeps others out until it runs out. */
    public boolean revoked() {
        return OwnerToken.revoked(owner);
    }

    /** Whether an external program has it. An {@code exec} of several jobs is recorded in only one of their ledgers. */
    public boolean foreign() {
        return node().isEmpty() && !revoked();
    }
}
