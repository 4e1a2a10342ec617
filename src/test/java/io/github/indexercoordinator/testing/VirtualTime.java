package io.github.indexercoordinator.testing;

import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.Timers;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** A clock and timers that advance only when the test advances them. */
public final class VirtualTime implements BootClock, Timers {
    private final PriorityQueue<Armed> armed =
            new PriorityQueue<>(Comparator.comparing((Armed timer) -> timer.at).thenComparing(timer -> timer.number));
    private Duration now = Duration.ofHours(1);
    private long count;

    private record Armed(Duration at, long number, Runnable action) {}

    @Override
    public Duration now() {
        return now;
    }

    @Override
    public Timer after(Duration delay, Runnable action) {
        Armed timer = new Armed(now.plus(delay), count++, action);
        armed.add(timer);
        return () -> armed.remove(timer);
    }

    /** Advances the clock. Timers fire in order, each at its scheduled time. */
    public void advance(Duration by) {
        Duration end = now.plus(by);
        while (!armed.isEmpty() && armed.peek().at.compareTo(end) <= 0) {
            Armed due = armed.remove();
            now = due.at.compareTo(now) > 0 ? due.at : now;
            due.action.run();
        }
        now = end;
    }

    /** Advances the clock to this time. */
    public void advanceTo(Duration time) {
        advance(time.minus(now));
    }

    /**
     * Advances the clock without firing any timer, as in a frozen process. Overdue timers fire in the next
     * {@link #advance}.
     */
    public void freeze(Duration by) {
        now = now.plus(by);
    }

    /** The number of pending timers. */
    public int armed() {
        return armed.size();
    }
}
