package io.github.indexercoordinator.lock;

import java.time.Duration;
import java.time.Instant;

/**
 * Somebody's wish that an indexer start nothing for a while. It ends by itself, so that nobody can forget it. Immutable.
 *
 * @param number orders the changes: each pause and resume raises it, and the largest one counts
 * @param until µs since 1970, by a store's clock; 0: it was ended
 * @param by who wished it, for people
 * @param reason why, for people; may be empty
 * @param since milliseconds since 1970, by a store's clock
 */
public record Pause(long number, long until, String by, String reason, long since) {
    /** Nobody has paused anything. */
    public static final Pause NONE = new Pause(0, 0, "", "", 0);

    /** The longest that can be asked for. */
    public static final Duration LONGEST = Duration.ofDays(7);

    /** The length when nobody names one. */
    public static final Duration USUAL = Duration.ofHours(1);

    /** Most characters of a reason. */
    public static final int LONGEST_REASON = 200;

    /** Numbers count quarter seconds since 2024, because earlier releases read them as 32-bit integers. */
    private static final long NUMBER_EPOCH_MICROS =
            Instant.parse("2024-01-01T00:00:00Z").toEpochMilli() * 1000;

    private static final long NUMBER_STEP_MICROS = 250_000;

    /**
     * What somebody asks for.
     *
     * @param by who, for people
     * @param reason why; may be empty
     */
    public record Order(Duration length, String by, String reason) {
        /** @throws IllegalArgumentException if it is no longer than nothing, longer than {@link #LONGEST}, or the reason is too long */
        public Order {
            if (length.toMillis() <= 0) {
                throw new IllegalArgumentException("a pause must be longer than 0 s; use resume to end one");
            }
            if (length.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException(
                        "a pause lasts at most " + LONGEST.toDays() + "d; pause again to extend it");
            }
            if (reason.length() > LONGEST_REASON) {
                throw new IllegalArgumentException("the reason must have at most " + LONGEST_REASON + " characters");
            }
        }
    }

    Pause join(Pause other) {
        if (number != other.number) {
            return number > other.number ? this : other;
        }
        return until >= other.until ? this : other;
    }

    /**
     * The pause that takes the place of this one.
     *
     * @param clock µs since 1970, by a store's clock
     */
    Pause followedBy(Order order, long clock) {
        long until = clock + order.length().toNanos() / 1000;
        return new Pause(nextNumber(clock), until, order.by(), order.reason(), clock / 1000);
    }

    /** Ends this pause at a time in µs. The time is kept, because no earlier slot is caught up. */
    Pause ended(long clock) {
        return new Pause(nextNumber(clock), 0, "", "", until == 0 ? since : Math.min(until, clock) / 1000);
    }

    /** Follows the clock, in µs, so that a new order also outranks the orders that the store has lost. */
    public long nextNumber(long clock) {
        return Math.max(number + 1, (clock - NUMBER_EPOCH_MICROS) / NUMBER_STEP_MICROS);
    }
}
