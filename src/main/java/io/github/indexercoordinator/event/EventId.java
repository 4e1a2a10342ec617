package io.github.indexercoordinator.event;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An event's position in a sequence, in the format of a Redis stream id: {@code 1790000000000-0}. Later events have
 * greater ids, also after a restart, unless the wall clock is set back.
 *
 * @param epochMillis when the event was recorded, by the wall clock of the node or store that numbered it
 * @param sequence orders the events of one millisecond
 */
public record EventId(long epochMillis, long sequence) implements Comparable<EventId> {
    /** The position before the first event. */
    static final EventId NONE = new EventId(0, 0);

    private static final Pattern ID_PATTERN = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");
    private static final Comparator<EventId> ORDER =
            Comparator.comparingLong(EventId::epochMillis).thenComparingLong(EventId::sequence);

    /** Parses an id, or returns empty if the text is not an id. */
    public static Optional<EventId> parse(String text) {
        Matcher matcher = ID_PATTERN.matcher(text);
        return matcher.matches()
                ? Optional.of(new EventId(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))))
                : Optional.empty();
    }

    EventId next(long nowMillis) {
        return nowMillis > epochMillis ? new EventId(nowMillis, 0) : new EventId(epochMillis, sequence + 1);
    }

    @Override
    public int compareTo(EventId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return epochMillis + "-" + sequence;
    }
}
