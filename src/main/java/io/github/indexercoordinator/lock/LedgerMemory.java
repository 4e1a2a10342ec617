package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This process's own copy of one job's ledger, merged from the stores' replies and its own writes. It outlasts a
 * store's data loss. If there is only one store, a {@link Race} can also skip its read and use a <em>prediction</em>:
 * the store's last reply, with the locks assumed free and the clock advanced. Used from the job's context.
 */
public final class LedgerMemory {
    /**
     * How long after a read a prediction is allowed. The boot clock and the store's clock may drift apart by 1%. Also,
     * only a read shows the locks in {@link LockTerms#yieldsTo}, such as a deployment's.
     */
    private static final Duration MAX_PREDICTION_AGE = Duration.ofSeconds(1);
    /**
     * How far a predicted clock is kept behind the estimate: one step of the boot clock plus the drift. If a run's
     * fencing token were ahead of the store's clock, triggers that arrive after its start would count as served by it.
     */
    private static final long PREDICTION_LAG_MICROS = 20_000;

    private final Map<LockStore, Reply> replies = new HashMap<>();
    private final Reconnects reconnects = new Reconnects();
    private final StoreClockWatch storeClock = new StoreClockWatch();
    private Ledger ledger = Ledger.NONE;

    /**
     * When the last read was sent, by the boot clock. Null disables predictions: before the first read, and after
     * {@link #stopPredicting} or {@link #forgetStores}.
     */
    private @Nullable Duration readAt;
    /** When a store last returned the newest known run, by the boot clock. */
    private Duration confirmed = Duration.ZERO;

    /** A store's last reply, and when it arrived by the boot clock. */
    private record Reply(Copy copy, long clockMicros, Duration at) {}

    public Ledger ledger() {
        return ledger;
    }

    public Reconnects reconnects() {
        return reconnects;
    }

    StoreClockWatch storeClock() {
        return storeClock;
    }

    /** Estimates the stores' clock at a time of the boot clock. */
    public long storeClockMicros(Duration now) {
        return replies.values().stream()
                .max(Comparator.comparing(Reply::at).thenComparingLong(Reply::clockMicros))
                .map(last -> last.clockMicros() + now.minus(last.at()).toNanos() / 1000)
                .orElse(ledger.fence());
    }

    /**
     * What the latest clock of the other stores shows at least, given their last replies; 0 if there are none. A store's
     * clock may run up to 1% slower than the boot clock.
     */
    long missingClockMicros(Set<LockStore> responding, Duration now) {
        return replies.entrySet().stream()
                .filter(reply -> !responding.contains(reply.getKey()))
                .map(Map.Entry::getValue)
                .mapToLong(last -> last.clockMicros() + now.minus(last.at()).toMillis() * 990)
                .reduce(0, Math::max);
    }

    /** Drops the replies of store connections that have been closed. */
    public void forgetStores() {
        replies.clear();
        readAt = null;
    }

    void learn(Ledger stored) {
        ledger = ledger.merge(stored);
    }

    void learnPause(Pause stored) {
        if (!stored.equals(ledger.pause())) {
            ledger = ledger.paused(ledger.pause().merge(stored));
        }
    }

    /** Records that a store has returned the run with this fencing token. */
    void confirm(long fence, Duration at) {
        if (fence >= ledger.fence()) {
            confirmed = at;
        }
    }

    Duration confirmed() {
        return confirmed;
    }

    void recordReply(LockStore store, Copy copy, long clockMicros, Duration at) {
        confirm(copy.ledger().fence(), at);
        replies.put(store, new Reply(copy, clockMicros, at));
    }

    void startPredicting(Duration readSentAt) {
        readAt = readSentAt;
    }

    /** Makes the next race read the stores, because a deployment or a reservation is known to hold the job back. */
    public void stopPredicting() {
        readAt = null;
    }

    /** Parses a ledger, unless the store's last reply had the same text. */
    Copy read(LockStore store, String text) {
        @Nullable Reply last = replies.get(store);
        return last != null && last.copy().text().equals(text) ? last.copy() : Copy.of(text);
    }

    /**
     * Predicts the result of a read, assuming that nothing has been written since the end of the last known run. A
     * write based on a wrong prediction is a conflict. Empty if the store's last reply is missing, old, or about a
     * different run.
     */
    Optional<View> predict(LockStore store, int locks, Duration now) {
        @Nullable Reply last = replies.get(store);
        if (last == null || readAt == null || now.minus(readAt).compareTo(MAX_PREDICTION_AGE) > 0) {
            return Optional.empty();
        }
        LastRun run = last.copy().ledger().last();
        if (run.tries() > 0 || run.info().endedAtMillis() == 0 || run.fence() != ledger.fence()) {
            return Optional.empty();
        }
        long clockMicros = Math.max(
                run.fence(), last.clockMicros() + now.minus(last.at()).toNanos() / 1000 - PREDICTION_LAG_MICROS);
        return Optional.of(new View(false, clockMicros, last.copy().text(), Collections.nCopies(locks, Lock.FREE)));
    }
}
