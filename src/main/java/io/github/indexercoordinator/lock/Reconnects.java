package io.github.indexercoordinator.lock;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delays a pending run just after this node has connected to the stores that it needs. The stores may have been down,
 * so holders first get one <em>recovery time</em> (a heartbeat interval plus a command timeout) to restore their locks
 * and to record their results.
 *
 * <p>The delay applies to a <em>poll</em>, which is a race without triggers, and to a {@link LateSlot} or the catch-up
 * of a missed slot. Other triggers are not delayed. All times are by the boot clock. Used from the job's context.
 */
public final class Reconnects {
    /** Limits the delay that a repeatedly reconnecting store can cause to about this many recovery times. */
    private static final int MAX_WAITS = 3;

    /**
     * How long a node that has reconnected may need to write back a finished run that the stores have lost. Its
     * connection for reads can be restored two seconds after the one for writes, and its poll is repeated within about
     * a second.
     */
    static final Duration WRITE_BACK_TIME = Duration.ofSeconds(4);

    private final Map<String, Duration> connectedAt = new HashMap<>();
    private Duration startingUntil = Duration.ZERO;

    /**
     * When the last reconnect happened; null once a race has reached a decision after it. A run that is queued or
     * unblocked after that decision does not wait.
     */
    private @Nullable Duration undecidedSince;

    /**
     * True from the arrival of a late slot or a catch-up until the next decision, because the stores may have lost that
     * slot's run.
     */
    private boolean awaitsWriteBack;

    private @Nullable String deadOwner;
    private int waits;
    private Duration waitEnd = Duration.ZERO;

    /** Treats all stores as newly connected, because a new process cannot know how long they have been up. */
    public void started(LockStores stores, Duration recoveryTime, Duration now) {
        stores.members().forEach(member -> connected(member.name(), now));
        startingUntil = now.plus(recoveryTime);
    }

    /** Records a new connection to this store. */
    public void connected(String store, Duration now) {
        connectedAt.put(store, now);
        if (!isStarting(now)) {
            undecidedSince = now;
        }
    }

    /**
     * Records that this owner's run is known to be dead, so no poll waits for it to restore a lock or record a result.
     */
    public void ownerDied(String ownerToken) {
        deadOwner = ownerToken;
    }

    /** Lets a queued run start without the delay, because this node has freed the locks itself. */
    public void locksFreed() {
        undecidedSince = null;
        awaitsWriteBack = false;
    }

    /**
     * Records the arrival of a late slot or a catch-up, whose run must wait even if an earlier poll has already reached
     * a decision. Has no effect just after this process has started, because a start is not a reconnect.
     */
    void pastSlotRequested(Duration now) {
        awaitsWriteBack |= !isStarting(now.minus(WRITE_BACK_TIME));
    }

    /** Records that a race has reached a decision from a read that was sent at this time. */
    void decided(Duration readAt) {
        waits = 0;
        awaitsWriteBack = false;
        if (undecidedSince != null && readAt.compareTo(undecidedSince) >= 0) {
            undecidedSince = null;
        }
    }

    /** The time until every store has been connected for one recovery time; empty if that time has passed. */
    public Optional<Duration> recoveryLeft(Duration recoveryTime, Duration now) {
        return connectedAt.keySet().stream()
                .flatMap(store -> recoveryLeft(store, recoveryTime, now).stream())
                .max(Comparator.naturalOrder());
    }

    Optional<Duration> recoveryLeft(String store, Duration recoveryTime, Duration now) {
        return Optional.ofNullable(connectedAt.get(store))
                .map(at -> at.plus(recoveryTime).minus(now))
                .filter(left -> left.compareTo(Duration.ZERO) > 0);
    }

    /** The delay before a poll that has found the locks free must read again; empty if it may act now. */
    Optional<Duration> delay(Race.Context race, LastRun last, List<LockStore> responding, Duration now) {
        Duration recoveryTime = race.recovery().restoreTime().plus(awaitsWriteBack ? WRITE_BACK_TIME : Duration.ZERO);
        List<LockStore> recovered = responding.stream()
                .filter(store -> recoveryLeft(store.name(), recoveryTime, now).isEmpty())
                .toList();
        // The holder of an unfinished run may reach only the store that has granted its locks.
        Predicate<LockStore> needed = last.fence() > 0 && last.info().endedAtMillis() == 0
                ? store -> race.stores().grantNeeds(store, race.terms())
                : race.terms()::requires;
        boolean enough = race.stores().enough(recovered)
                && responding.stream().filter(needed).allMatch(recovered::contains);
        if (enough || !mayHaveHolder(last, race.claim().token(), now)) {
            return Optional.empty();
        }
        if (now.compareTo(waitEnd) >= 0) {
            waits++;
            waitEnd = now.plus(recoveryTime);
        }
        return responding.stream()
                .flatMap(store -> recoveryLeft(store.name(), recoveryTime, now).stream())
                .min(Comparator.naturalOrder())
                .filter(left -> waits <= MAX_WAITS);
    }

    private boolean mayHaveHolder(LastRun last, String ownToken, Duration now) {
        if (last.ownerToken().equals(ownToken) || last.ownerToken().equals(deadOwner)) {
            return false;
        }
        if (awaitsWriteBack) {
            return true;
        }
        if (last.info().endedAtMillis() > 0) {
            // After a failover, the store may lack a later grant or a group's lock.
            return undecidedSince != null && !isStarting(now);
        }
        return last.fence() > 0 || undecidedSince != null;
    }

    /** Whether this process started less than one recovery time ago. */
    boolean isStarting(Duration now) {
        return now.compareTo(startingUntil) < 0;
    }
}
