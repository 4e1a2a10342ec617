package io.github.indexercoordinator.lock;

import io.github.indexercoordinator.lock.LockStore.Lock;
import io.github.indexercoordinator.lock.LockStore.View;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This node's own copy of one job's ledger: everything that it has read or written, merged. It outlasts a store's data
 * loss, and lets a race with a single store skip its read. Used from the job's context.
 */
public final class LedgerMemory {
    /**
     * The maximum age of the read on which a prediction is based. The boot clock and the store's clock may drift apart
     * by 1%, and the reply to a write does not show the locks that the job yields to.
     */
    private static final Duration MAX_PREDICTION_AGE = Duration.ofSeconds(1);
    /**
     * How far a predicted clock stays behind: one step of the boot clock plus the drift. A fencing token ahead of the
     * store's clock would cover triggers that arrive after its run has started.
     */
    private static final long PREDICTION_LAG_MICROS = 20_000;

    private final Map<LockStore, Reply> replies = new HashMap<>();
    private final Reconnects reconnects = new Reconnects();
    private Optional<UnreachableRuns> unreachableRuns = Optional.empty();
    private Ledger ledger = Ledger.NONE;

    /**
     * When the last read was sent, by the boot clock; null if there is none, or if it showed that the job is held back.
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

    /**
     * Makes races wait for the runs that this tracker observes. Use it only in a process that polls regularly, because
     * no other process has enough information about them.
     */
    public void waitFor(UnreachableRuns runs) {
        unreachableRuns = Optional.of(runs);
    }

    Optional<UnreachableRuns> unreachableRuns() {
        return unreachableRuns;
    }

    /** Estimates the stores' clock at a time of the boot clock. */
    public long storeClockMicros(Duration now) {
        return replies.values().stream()
                .max(Comparator.comparing(Reply::at).thenComparingLong(Reply::clockMicros))
                .map(last -> last.clockMicros() + now.minus(last.at()).toNanos() / 1000)
                .orElse(ledger.fence());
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

    /** Makes the next race read the stores, because the job is known to be held back. */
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
