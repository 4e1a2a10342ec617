package io.github.indexercoordinator.simulation;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;

/** The simulation's virtual clock (in µs), event queue and seeded random numbers. */
public final class World {
    public static final long MS = 1000;
    public static final long SECOND = 1000 * MS;
    public static final long MINUTE = 60 * SECOND;

    /** Marks the lines of a trace that report a failed operator command. */
    static final String FAILED = "COMMAND FAILED";

    /** For delays, lost messages and the product's jitter. Actions and faults come from the {@link Plan}. */
    public final Random random;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final long seed;
    private final Optional<Consumer<String>> trace;
    private long now;
    private long count;

    private record Event(long at, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
        }
    }

    /**
     * Creates a world whose random numbers are determined by the seed and the timing.
     *
     * @param trace receives a line for everything that happens
     */
    World(long seed, int timing, Optional<Consumer<String>> trace) {
        random = new Random(new Dice(seed, "timing " + timing).upTo(Long.MAX_VALUE));
        this.seed = seed;
        this.trace = trace;
    }

    /** Random choices that are the same for every timing. */
    public Dice dice(String purpose) {
        return new Dice(seed, purpose);
    }

    /** Random choices that depend only on the period in which they are made, so that a small delay rarely changes them. */
    public Dice diceOfPeriod(String purpose, long period) {
        return dice(purpose + " " + now / period);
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

    /** Runs for exactly this long. */
    void pass(long time) {
        after(time, () -> {});
        run(now + time);
    }

    public long upTo(long most) {
        return most <= 0 ? 0 : (long) (random.nextDouble() * most);
    }

    public boolean chance(double share) {
        return random.nextDouble() < share;
    }

    @FormatMethod
    public void trace(String what, Object... details) {
        trace.ifPresent(lines -> lines.accept("%9.3f %s".formatted(now / 1e6, what.formatted(details))));
    }

    public void commandFailed(String command, Object reason) {
        trace("%s: %s: %s", FAILED, command, reason);
    }

    /** Performs each step at its time. */
    public void play(Plan plan, Consumer<Step> performer) {
        for (Step step : plan.steps()) {
            at(step.at(), () -> {
                trace.ifPresent(any -> trace("STEP %s", step.sentence()));
                performer.accept(step);
            });
        }
    }
}
