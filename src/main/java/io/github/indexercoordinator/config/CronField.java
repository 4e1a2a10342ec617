package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.yaml.UnfitException;
import java.util.BitSet;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    private static final Pattern QUARTZ_DAY =
            Pattern.compile("(?i)L(W|-\\d+)?|\\d+[LW]|(MON|TUE|WED|THU|FRI|SAT|SUN)L|\\w+#\\d");

    private final int min;
    private final int max;
    private final String names;

    CronField(int min, int max, String names) {
        this.min = min;
        this.max = max;
        this.names = names;
    }

    /** The values that a comma-separated list selects. Sunday is always reported as 7, as in ISO 8601. */
    BitSet parse(String list) throws UnfitException {
        BitSet values = new BitSet();
        for (String element : list.split(",", -1)) {
            add(element, values);
        }
        return values;
    }

    private void add(String text, BitSet values) throws UnfitException {
        if ((this == DAY || this == WEEKDAY) && QUARTZ_DAY.matcher(text).matches()) {
            throw invalid(
                    text,
                    "uses Quartz's L, W or #, which are not supported; select all days that it can be," + " such as "
                            + (this == DAY ? "28-31" : "every Friday") + ", and test the date in the command");
        }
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
            // Sunday can start or end a range, whichever way it is written.
            from = from == 7 ? 0 : from;
            to = to == 0 && from > 0 ? 7 : to;
        }
        if (from > to) {
            throw invalid(text, "runs backwards; write %d-%d,%d-%d".formatted(from, max, min, to));
        }
        for (int value = from; value <= to; value += step) {
            values.set(this == WEEKDAY && value == 0 ? 7 : value);
        }
    }

    private int value(String text) throws UnfitException {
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

    private UnfitException invalid(String text, String cause) {
        return new UnfitException("the " + name().toLowerCase(Locale.ROOT) + " " + Types.quote(text) + " " + cause);
    }
}
