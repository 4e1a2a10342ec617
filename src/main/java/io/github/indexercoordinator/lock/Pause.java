package io.github.indexercoordinator.lock;

import java.time.Duration;
import java.time.Instant;

/**
 * A period in which a job starts no run. Every pause has an end, so that it cannot be forgotten. Immutable.
 *
 * @param number orders pauses and resumes. The largest wins.
 * @param untilMicros when the pause ends, since 1970 by a store's clock; 0 after a resume
 * @param by the operator's name
 * @param reason may be empty
 * @param sinceMillis when the pause started or, after a resume, when it ended; since 1970 by a store's clock
 */
public record Pause(long number, long untilMicros, String by, String reason, long sinceMillis) {
    /** The job has never been paused. */
    public static final Pause NONE = new Pause(0, 0, "", "", 0);

    public static final Duration MAX_LENGTH = Duration.ofDays(7);

    public static final Duration DEFAULT_LENGTH = Duration.ofHours(1);

    public static final int MAX_REASON_LENGTH = 200;

    /**
     * Pause numbers count quarter seconds since 2024. This keeps them small, because earlier releases read them as
     * 32-bit integers.
     */
    private static final long NUMBER_EPOCH_MICROS =
            Instant.parse("2024-01-01T00:00:00Z").toEpochMilli() * 1000;

    private static final long NUMBER_STEP_MICROS = 250_000;

    /** An operator's request for a pause. The reason may be empty. */
    public record Order(Duration length, String by, String reason) {
        /** @throws IllegalArgumentException if the length or the reason is outside its limits */
        public Order {
            if (length.toMillis() <= 0) {
                throw new IllegalArgumentException("a pause must be longer than 0 s; use resume to end one");
            }
            if (length.compareTo(MAX_LENGTH) > 0) {
                throw new IllegalArgumentException(
                        "a pause lasts at most " + MAX_LENGTH.toDays() + "d; pause again to extend it");
            }
            if (reason.length() > MAX_REASON_LENGTH) {
                throw new IllegalArgumentException("the reason must have at most " + MAX_REASON_LENGTH + " characters");
            }
        }
    }

    Pause merge(Pause other) {
        if (number != other.number) {
            return number > other.number ? this : other;
        }
        return untilMicros >= other.untilMicros ? this : other;
    }

    /** The pause that replaces this one. */
    Pause followedBy(Order order, long clockMicros) {
        long until = clockMicros + order.length().toNanos() / 1000;
        return new Pause(nextNumber(clockMicros), until, order.by(), order.reason(), clockMicros / 1000);
    }

    /**
     * Ends this pause. The result keeps the end time in {@code sinceMillis}, so that no catch-up run starts for a slot
     * before that time.
     */
    Pause ended(long clockMicros) {
        return new Pause(
                nextNumber(clockMicros),
                0,
                "",
                "",
                untilMicros == 0 ? sinceMillis : Math.min(untilMicros, clockMicros) / 1000);
    }

    /**
     * The number of the next pause or resume. It follows the clock, so that it also exceeds any number that the store
     * has lost.
     */
    public long nextNumber(long clockMicros) {
        return Math.max(number + 1, (clockMicros - NUMBER_EPOCH_MICROS) / NUMBER_STEP_MICROS);
    }
}
