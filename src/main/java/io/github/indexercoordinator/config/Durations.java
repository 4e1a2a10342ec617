package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and prints durations such as {@code 30s}, {@code 5 min} and {@code 1h30m}. */
public final class Durations {
    // At most two decimals, because 1.000 means a thousand in many countries.
    private static final Pattern PART = Pattern.compile("\\G([0-9]{1,12}(?:\\.[0-9]{1,2})?)\\h*([A-Za-z]+)\\h*");
    static final Duration LONGEST = Duration.ofDays(3650);

    private Durations() {}

    /** Converts fractional seconds to a duration, truncated to milliseconds. */
    public static Duration ofSeconds(double seconds) {
        return Duration.ofMillis((long) (1000 * seconds));
    }

    /** Parses a duration. Only zero may omit its unit. */
    public static Duration read(String text) throws InvalidValueException {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        if (text.matches("[0-9]+")) {
            throw new InvalidValueException(text + " has no unit: write " + text + "s for seconds (ms, s, m, h, d)");
        }
        if (text.matches("(?i)never|none|no|off|false|disabled?|unlimited|infinite|infinity|forever|-1")) {
            throw new InvalidValueException(
                    "must be a number with a unit (ms, s, m, h, d) such as 30s; to turn a limit off, write 0s");
        }
        BigDecimal millis = BigDecimal.ZERO;
        int end = -1;
        for (Matcher part = PART.matcher(text); part.find(); end = part.end()) {
            long unitMillis = unit(part.group(2), text).getDuration().toMillis();
            millis = millis.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMillis)));
        }
        if (end != text.length() || millis.stripTrailingZeros().scale() > 0) {
            throw malformed(text);
        }
        if (millis.compareTo(BigDecimal.valueOf(LONGEST.toMillis())) > 0) {
            throw new InvalidValueException("must be at most " + show(LONGEST));
        }
        return Duration.ofMillis(millis.longValue());
    }

    private static ChronoUnit unit(String name, String text) throws InvalidValueException {
        if (text.matches("[0-9.]+\\h*M")) {
            throw new InvalidValueException(text + " could mean minutes or months; write m for minutes or d for days");
        }
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "ms", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
            case "d", "day", "days" -> ChronoUnit.DAYS;
            case "w", "week", "weeks" -> ChronoUnit.WEEKS;
            default -> throw malformed(text);
        };
    }

    private static InvalidValueException malformed(String text) {
        return new InvalidValueException(
                "must be a number with a unit (ms, s, m, h, d) such as 30s, not " + Types.quote(text));
    }

    /**
     * Formats a duration as a whole number of the largest possible unit. Minutes, hours and days are used only from 2
     * upward, so one minute is {@code 60s} and one day is {@code 24h}.
     */
    public static String show(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1000 != 0) {
            return millis + "ms";
        }
        return fits(millis, 86_400_000)
                ? millis / 86_400_000 + "d"
                : fits(millis, 3_600_000)
                        ? millis / 3_600_000 + "h"
                        : fits(millis, 60_000) ? millis / 60_000 + "m" : millis / 1000 + "s";
    }

    private static boolean fits(long millis, long unit) {
        return millis >= 2 * unit && millis % unit == 0;
    }
}
