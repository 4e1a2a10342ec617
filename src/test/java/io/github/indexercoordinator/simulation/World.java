package io.github.indexercoordinator.simulation;

import com.google.errorprone.annotations.FormatMethod;
import java.util.PriorityQueue;
import java.util.Random;

/** The simulation's virtual clock (in µs), event queue and seeded random numbers. */
public final class World {
    public static final long MS = 1000;
    public static final long SECOND = 1000 * MS;
    public static final long MINUTE = 60 * SECOND;

    public final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final boolean traced;
    private long now;
    private long count;

    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
        }
    }

    /**
     * Creates a world whose random numbers are determined by the seed.
     *
     * @param traced whether to print a trace
     */
    public World(long seed, boolean traced) {
        random = new Random(seed * 7919 + 17);
        this.traced = traced;
    }

    public long now() {
        return now;
    }

    public void after(long delay, Runnable action) {
        at(now + delay, action);
    }

    public void at(long time, Runnable action) {
        events.add(new Event(Math.max(time, now), count++, action));
    }

    public void run(long end) {
        while (!events.isEmpty() && events.element().at() <= end) {
            Event next = events.remove();
            now = next.at();
            next.action().run();
        }
    }

    public long upTo(long most) {
        return most <= 0 ? 0 : (long) (random.nextDouble() * most);
    }

    public boolean chance(double share) {
        return random.nextDouble() < share;
    }

    @FormatMethod
    public void trace(String what, Object... details) {
        if (traced) {
            System.out.printf("%9.3f %s%n", now / 1e6, what.formatted(details));
        }
    }
}
