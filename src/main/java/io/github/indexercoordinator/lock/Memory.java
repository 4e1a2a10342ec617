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

/** What this node remembers of one indexer: all that it was ever shown, joined. Used from the indexer's context. */
public final class Memory {
    /**
     * Only a recent read supports a prediction: the two clocks may drift apart by 1%, and no write shows the locks that
     * the job yields to.
     */
    private static final Duration FRESH = Duration.ofSeconds(1);
    /**
     * How far a guess stays behind, in µs: one step of the boot clock plus the drift. A fencing token ahead of the
     * store's clock would cover triggers that arrive after its run has started.
     */
    private static final long BEHIND = 20_000;

    private final Map<LockStore, Shown> answers = new HashMap<>();
    private Ledger ledger = Ledger.NONE;

    /** When the last read was sent, by the boot clock; null if it showed that the job is held back. */
    private @Nullable Duration readAt;
    /** When a store has last shown the newest run that we know, by the boot clock. */
    private Duration confirmed = Duration.ZERO;

    /**
     * A store's last answer.
     *
     * @param clock the store's, µs since 1970
     * @param at when it came, by the boot clock
     */
    private record Shown(Copy copy, long clock, Duration at) {}

    /** All that is known. */
    public Ledger ledger() {
        return ledger;
    }

    /** Estimates the stores' clock, in µs since 1970, at a time of the boot clock. */
    public long storeClock(Duration now) {
        return answers.values().stream()
                .max(Comparator.comparing(Shown::at).thenComparingLong(Shown::clock))
                .map(last -> last.clock() + now.minus(last.at()).toNanos() / 1000)
                .orElse(ledger.fence());
    }

    /** Drops the replies of store connections that have been closed. */
    public void forgetStores() {
        answers.clear();
        readAt = null;
    }

    void learn(Ledger shown) {
        ledger = ledger.join(shown);
    }

    void learnPause(Pause shown) {
        if (!shown.equals(ledger.pause())) {
            ledger = ledger.paused(ledger.pause().join(shown));
        }
    }

    /** A store remembers this run. */
    void confirm(long fence, Duration at) {
        if (fence >= ledger.fence()) {
            confirmed = at;
        }
    }

    Duration confirmed() {
        return confirmed;
    }

    void shown(LockStore store, Copy copy, long clock, Duration at) {
        confirm(copy.ledger().fence(), at);
        answers.put(store, new Shown(copy, clock, at));
    }

    void startPredicting(Duration readSentAt) {
        readAt = readSentAt;
    }

    void stopPredicting() {
        readAt = null;
    }

    /** Reads a ledger; most often the store has shown the same text before. */
    Copy read(LockStore store, String text) {
        @Nullable Shown last = answers.get(store);
        return last != null && last.copy().text().equals(text) ? last.copy() : Copy.of(text);
    }

    /**
     * What a store would show now if nobody had written since the end of the last run that we know. Good enough to write without a look: a
     * write that is mistaken is refused. Empty where its last answer is missing, old, or of another run.
     */
    Optional<View> guess(LockStore store, int locks, Duration now) {
        @Nullable Shown last = answers.get(store);
        if (last == null || readAt == null || now.minus(readAt).compareTo(FRESH) > 0) {
            return Optional.empty();
        }
        LastRun run = last.copy().ledger().last();
        if (run.tries() > 0 || run.info().endedAt() == 0 || run.fence() != ledger.fence()) {
            return Optional.empty();
        }
        long clock = Math.max(run.fence(), last.clock() + now.minus(last.at()).toNanos() / 1000 - BEHIND);
        return Optional.of(new View(false, clock, last.copy().text(), Collections.nCopies(locks, Lock.FREE)));
    }
}
