package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.Timetable;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.zone.ZoneOffsetTransition;
import java.util.regex.Pattern;

/**
 * Derives a trigger id from the time, so that the calls of several servers in one period cause one run. Slots are
 * counted from 1970-01-01T00:00Z. Two servers get the same id unless their clocks differ across a slot boundary.
 *
 * @param length a whole number of seconds, at least one; otherwise the constructor throws
 */
public record TriggerSlot(Duration length) {
    private static final Pattern SLOT = Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}(:[0-9]{2})?Z");
    private static final DateTimeFormatter MINUTES =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm'Z'").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss'Z'").withZone(ZoneOffset.UTC);

    public TriggerSlot {
        if (length.toSeconds() < 1 || length.toNanosPart() != 0) {
            throw new IllegalArgumentException("a slot must be a whole number of seconds, at least 1s");
        }
    }

    /** The start of the slot with this id, or {@link Instant#MIN} if the id names no slot. */
    static Instant startOf(String id) {
        try {
            return SLOT.matcher(id).matches()
                    ? Instant.parse(id.length() > 17 ? id : id.replace("Z", ":00Z"))
                    : Instant.MIN;
        } catch (DateTimeParseException none) {
            return Instant.MIN;
        }
    }

    /**
     * Returns the trigger id for a schedule's slot. The id includes seconds unless the slot is on a whole minute in the
     * schedule's time zone.
     */
    public static String ofScheduled(Instant slot, Timetable schedule) {
        return (slot.atZone(schedule.zone()).getSecond() == 0 ? MINUTES : SECONDS).format(slot);
    }

    /**
     * Whether a crontab line that runs at intervals of this slot length gets a different slot for every call, in any
     * time zone. That is true for lengths of up to a minute, and for those that divide an hour.
     */
    public boolean fitsEveryHour() {
        return length.compareTo(Duration.ofMinutes(1)) <= 0 || divides(Duration.ofHours(1));
    }

    /**
     * Whether a crontab line that runs at intervals of this slot length may get the same slot for its call at this
     * local time and for a neighboring call. That can happen because cron restarts a step value at each hour, day or
     * month, and because a daylight saving change can move a call across a slot boundary.
     */
    public boolean mayShareSlot(ZonedDateTime call) {
        if (fitsEveryHour()) {
            return false;
        }
        boolean regular = length.equals(Duration.ofDays(7)) || (length.toHours() > 0 && divides(Duration.ofDays(1)));
        if (!regular) {
            return true;
        }
        Instant now = call.toInstant();
        ZoneOffsetTransition change = call.getZone().getRules().nextTransition(now);
        return change != null && !id(now).equals(id(now.minus(change.getDuration())));
    }

    private boolean divides(Duration period) {
        return period.toSeconds() % length.toSeconds() == 0;
    }

    /**
     * Returns the id of the slot that contains a time, such as {@code 2026-11-30T02:10Z}. The id includes seconds
     * unless the slot length is a whole number of minutes.
     */
    public String id(Instant now) {
        long seconds = Math.floorDiv(now.getEpochSecond(), length.toSeconds()) * length.toSeconds();
        DateTimeFormatter form = length.toSecondsPart() == 0 ? MINUTES : SECONDS;
        return form.format(Instant.ofEpochSecond(seconds));
    }
}
