package io.github.indexercoordinator.event;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times and durations for operators. A duration has at most two units. */
public final class TimeText {
    private static final DateTimeFormatter DAY_AND_TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");
    private static final DateTimeFormatter ZONE = DateTimeFormatter.ofPattern("z", Locale.ENGLISH);

    private TimeText() {}

    /** A time in this host's zone: {@code 2026-12-27 14:05:09}. */
    public static String absolute(Instant moment) {
        return DAY_AND_TIME.format(moment.atZone(ZoneId.systemDefault()));
    }

    /** Like {@link #absolute}, for a message that may be read in another time zone: {@code 2026-12-27 14:05:09 CET}. */
    public static String withZone(Instant moment) {
        return absolute(moment) + " " + ZONE.format(moment.atZone(ZoneId.systemDefault()));
    }

    /** Like {@link #absolute}, but without the date if that is today. */
    public static String clock(Instant moment, Instant now) {
        String then = absolute(moment);
        String today = absolute(now).substring(0, 11);
        return then.startsWith(today) ? then.substring(11) : then;
    }

    /** Like {@link #of}, but first rounds up to whole seconds, so that a fraction of a second is not shown as "0 s". */
    public static String atMost(Duration time) {
        return of(time.plusMillis(999));
    }

    /** Rounds down: {@code 45 s}, {@code 12 min}, {@code 2 h 5 min}, {@code 3 d}. */
    public static String of(Duration time) {
        long seconds = Math.max(0, time.toSeconds());
        if (seconds < 120) {
            return seconds + " s";
        }
        if (seconds < 3600) {
            return inTwoUnits(seconds, 60, "min", 1, "s");
        }
        return seconds < 172_800
                ? inTwoUnits(seconds, 3600, "h", 60, "min")
                : inTwoUnits(seconds, 86_400, "d", 3600, "h");
    }

    /** Like {@link #of}, but uses milliseconds below one second: {@code 40 ms}. */
    public static String fine(Duration time) {
        return time.compareTo(Duration.ofSeconds(1)) < 0 ? Math.max(0, time.toMillis()) + " ms" : of(time);
    }

    private static String inTwoUnits(long seconds, long large, String name, long small, String smallName) {
        long rest = seconds % large / small;
        // From ten of the larger unit upward, the smaller unit is omitted.
        boolean exact = rest == 0 || seconds / large >= 10;
        return seconds / large + " " + name + (exact ? "" : " " + rest + " " + smallName);
    }
}
