package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.util.BitSet;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The five fields of a cron expression, in order. */
enum CronField {
    MINUTE(0, 59, ""),
    HOUR(0, 23, ""),
    DAY(1, 31, ""),
    MONTH(1, 12, "january february march april may june july august september october november december"),
    /** Both 0 and 7 are Sunday. */
    WEEKDAY(0, 7, "sunday monday tuesday wednesday thursday friday saturday");

    private static final Pattern ELEMENT =
            Pattern.compile("(?:\\*|(?=/)|\\+?(?<from>\\w+)(?:-(?<to>\\w+))?)(?:/(?<step>[0-9]{1,9}))?");

    private static final Pattern NTH_WEEKDAY = Pattern.compile("(?i)(?<day>\\w+?)(?:#(?<nth>\\d{1,9})|L)");
    private static final Pattern UNSUPPORTED_DAY = Pattern.compile("(?i)L(W|-\\d+)|\\d+[LW]");

    /** The value of {@link #DAY} that stands for the last day of the month. */
    static final int LAST_DAY = 32;

    /**
     * The {@code nth} argument of {@link #nthWeekday} that selects a weekday's last occurrence in a month, as in FRIL.
     */
    static final int LAST = 6;

    private final int min;
    private final int max;
    private final String names;

    CronField(int min, int max, String names) {
        this.min = min;
        this.max = max;
        this.names = names;
    }

    /** The values that a comma-separated list selects. Sunday is always reported as 7, as in ISO 8601. */
    BitSet parse(String list) throws InvalidValueException {
        BitSet values = new BitSet();
        for (String element : list.split(",", -1)) {
            add(element, values);
        }
        return values;
    }

    private void add(String text, BitSet values) throws InvalidValueException {
        Matcher nth = NTH_WEEKDAY.matcher(text);
        if (this == DAY && text.equalsIgnoreCase("L")) {
            values.set(LAST_DAY);
        } else if (this == DAY && UNSUPPORTED_DAY.matcher(text).matches()) {
            throw invalid(
                    text,
                    "is not supported; run daily and test the date in the job. L (the last day of the month)"
                            + " and weekdays such as MON#1 or FRIL work, but select different days");
        } else if (this == WEEKDAY && nth.matches()) {
            values.set(nthWeekday(text, nth.group("day"), nth.group("nth")));
        } else {
            addRange(text, values);
        }
    }

    /**
     * The value of {@link #WEEKDAY} that stands for a weekday's nth occurrence in a month. Monday is 1, and Sunday is
     * 7.
     */
    static int nthWeekday(int nth, int weekday) {
        return 8 * nth + weekday;
    }

    private int nthWeekday(String text, String day, @Nullable String nth) throws InvalidValueException {
        int weekday = valueOfName(day.toLowerCase(Locale.ROOT));
        if (weekday < 0) {
            throw invalid(
                    text,
                    "needs the day's name, as in MON#1 or FRIL, because Quartz and cron number the days differently");
        }
        if (nth != null && !nth.matches("[1-5]")) {
            throw invalid(text, "needs a number from 1 to 5 after the #; for the last one, write " + day + "L");
        }
        return nthWeekday(nth == null ? LAST : Integer.parseInt(nth), weekday == 0 ? 7 : weekday);
    }

    /** Whether these values of the field include a calendar form, such as {@code L} or {@code MON#1}. */
    boolean hasCalendarForm(BitSet values) {
        return values.length() > max + 1;
    }

    private void addRange(String text, BitSet values) throws InvalidValueException {
        Matcher element = ELEMENT.matcher(text);
        if (!element.matches()) {
            throw invalid(text, "is not a value, a range such as 1-5 or a step such as */2");
        }
        int step = element.group("step") == null ? 1 : Integer.parseInt(element.group("step"));
        if (step == 0) {
            throw invalid(text, "has a step of 0");
        }
        int from = element.group("from") == null ? min : value(element.group("from"));
        int to = max;
        if (element.group("to") != null) {
            to = value(element.group("to"));
        } else if (element.group("from") != null && element.group("step") == null) {
            to = from;
        }
        if (this == WEEKDAY && (from > to || text.startsWith("7/"))) {
            // Sunday counts as 0 at the start of a range and as 7 at its end, whichever number is written.
            from = from == 7 ? 0 : from;
            to = to == 0 && from > 0 ? 7 : to;
        }
        if (from > to) {
            String numbering = this == WEEKDAY ? " (1 is Monday here, but Sunday in Quartz)" : "";
            throw invalid(text, "runs backwards; write " + wrapped(from, to, step) + numbering);
        }
        for (int value = from; value <= to; value += step) {
            values.set(this == WEEKDAY && value == 0 ? 7 : value);
        }
    }

    private String wrapped(int from, int to, int step) {
        if (step == 1) {
            return "%d-%d,%d-%d".formatted(from, max, min, to);
        }
        return IntStream.iterate(from, value -> value <= to + size(), value -> value + step)
                .mapToObj(value -> String.valueOf(min + (value - min) % size()))
                .collect(Collectors.joining(","));
    }

    /** The number of different values. */
    int size() {
        return this == WEEKDAY ? 7 : max - min + 1;
    }

    private int value(String text) throws InvalidValueException {
        int value = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : valueOfName(text.toLowerCase(Locale.ROOT));
        if (value < min || value > max) {
            throw invalid(text, "is not a number from " + min + " to " + max + (names.isEmpty() ? "" : " or a name"));
        }
        return value;
    }

    private int valueOfName(String abbreviation) {
        String[] all = names.split(" ", -1);
        for (int i = 0; i < all.length; i++) {
            if (abbreviation.length() >= 3 && all[i].startsWith(abbreviation)) {
                return min + i;
            }
        }
        return -1;
    }

    private InvalidValueException invalid(String text, String cause) {
        return new InvalidValueException(
                "the " + name().toLowerCase(Locale.ROOT) + " " + Types.quote(text) + " " + cause);
    }
}
