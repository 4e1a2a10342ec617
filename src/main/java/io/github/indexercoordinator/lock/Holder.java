package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Lock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The holder of a lock in one store.
 *
 * @param name the lock's name
 * @param ownerToken cut to 200 characters if an external program has set it
 * @param remainingTtl empty if the lock never expires; negative if it has {@linkplain #hasLapsed lapsed}
 * @param store the store's name
 * @param run empty unless the holder is the last run in this lock's ledger
 * @param runningFor how long ago that run started
 */
public record Holder(
        String name,
        String ownerToken,
        Optional<Duration> remainingTtl,
        String store,
        Optional<RunInfo> run,
        Optional<Duration> runningFor) {

    /** @param ledger this lock's ledger in the same store */
    static Holder of(String name, Lock lock, String store, Ledger ledger, long clockMicros) {
        boolean known = lock.owner().equals(ledger.last().ownerToken());
        return new Holder(
                name,
                lock.owner(),
                lock.remainingTtl(),
                store,
                known ? Optional.of(ledger.last().info()) : Optional.empty(),
                known
                        ? Optional.of(Duration.ofMillis(Math.max(0, (clockMicros - ledger.fence()) / 1000)))
                        : Optional.empty());
    }

    /** Whether no holder is the last run, either in its own store's ledger or in the merged one. */
    static boolean noneIsRecorded(List<Holder> holders, Ledger merged) {
        return holders.stream()
                .noneMatch(holder -> holder.run.isPresent()
                        || holder.ownerToken.equals(merged.last().ownerToken()));
    }

    /** The holder's node; empty for an external program or a revoked lock. */
    public Optional<String> node() {
        return run.map(RunInfo::node).or(() -> OwnerToken.node(ownerToken));
    }

    /** Whether the lock was revoked, and only blocks other owners until its run has stopped. */
    public boolean revoked() {
        return OwnerToken.revoked(ownerToken);
    }

    /** Whether the lock has expired in MySQL, and counts as held because its run may continue on Redis. */
    public boolean hasLapsed() {
        return remainingTtl.filter(Duration::isNegative).isPresent();
    }

    /** The time until the lock is free unless it is renewed; empty if waiting does not free it. */
    public Optional<Duration> expiresIn() {
        return remainingTtl.filter(left -> !left.isNegative());
    }

    /** Whether the holder's run has recorded its end, so that the lock is only waiting to expire. */
    public boolean hasEnded() {
        return run.filter(info -> info.endedAtMillis() > 0).isPresent();
    }

    /**
     * Whether the holder is an external program. An empty {@link #run} does not show that, because an {@code exec} of
     * several jobs is recorded in only one of their ledgers.
     */
    public boolean external() {
        return node().isEmpty() && !revoked();
    }

    /** The holder's name for use in messages. */
    public String displayName() {
        return revoked() ? "a cancelled run" : node().orElseGet(() -> "'" + ownerToken + "' (an external program)");
    }
}
