package io.github.indexercoordinator.config;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A cron expression in the syntax of Debian's crontab(5), evaluated in local time without clock changes. Immutable; two
 * expressions are equal if their text is.
 */
public final class CronExpression {
    private static final Pattern BLANKS = Pattern.compile("[\\s\\h]+");
    private static final Map<String, String> NICKNAMES = Map.of(
            "@hourly", "0 * * * *",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@weekly", "0 0 * * 0",
            "@monthly", "0 0 1 * *",
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *");
    /** Every date falls on every weekday within this many years. */
    static final int CALENDAR_CYCLE_YEARS = 28;

    static final LocalDate CYCLE_START = LocalDate.of(2000, 1, 1);

    private final String text;
    private final Field minute;
    private final Field hour;
    private final Field day;
    private final Field month;
    private final Field weekday;

    private record Field(String text, BitSet values) {
        static Field parse(CronField kind, String text) throws UnfitException {
            return new Field(text, kind.parse(text));
        }

        boolean contains(int value) {
            return values.get(value);
        }

        boolean isUnrestricted() {
            return text.equals("*") || text.equals("*/1");
        }

        boolean startsWithStar() {
            return text.startsWith("*");
        }
    }

    private CronExpression(String text, String[] fields) throws UnfitException {
        this.text = text;
        minute = Field.parse(CronField.MINUTE, fields[0]);
        hour = Field.parse(CronField.HOUR, fields[1]);
        day = Field.parse(CronField.DAY, fields[2]);
        month = Field.parse(CronField.MONTH, fields[3]);
        weekday = Field.parse(CronField.WEEKDAY, fields[4]);
    }

    /** An expression as written; none where the text is empty. */
    static ValueType<Optional<CronExpression>> type() {
        ValueType<String> text = Types.text();
        return new ValueType<>(
                text.form(),
                given -> read(text.read(given)),
                expression -> '"' + expression.map(CronExpression::toString).orElse("") + '"');
    }

    private static Optional<CronExpression> read(String written) throws UnfitException {
        String text = BLANKS.matcher(written).replaceAll(" ").strip();
        return text.isEmpty() ? Optional.empty() : Optional.of(parse(text));
    }

    static CronExpression parse(String text) throws UnfitException {
        String[] fields = NICKNAMES
                .getOrDefault(text.toLowerCase(Locale.ROOT), text)
                .replace('?', '*')
                .split(" ", -1);
        if (fields.length != CronField.values().length) {
            throw new UnfitException(explainFieldCount(fields));
        }
        CronExpression expression = new CronExpression(text, fields);
        if (calendarCycle().noneMatch(expression::matches)) {
            throw new UnfitException(Types.quote(text) + " never runs because that date does not exist");
        }
        return expression;
    }

    private static String explainFieldCount(String[] fields) {
        if (fields[0].equalsIgnoreCase("@reboot")) {
            return "@reboot is not supported because a fleet has no single boot time; keep that line in the crontab";
        }
        if (fields[0].startsWith("@")) {
            return "must be exactly one of " + String.join(", ", new TreeSet<>(NICKNAMES.keySet()))
                    + ", or five fields";
        }
        if (fields[0].contains("TZ=")) {
            return "must not include a time zone; set scheduleZone instead";
        }
        return "must have five fields (minute, hour, day, month, weekday) such as \"30 2 * * *\", but has "
                + fields.length + (fields.length > 5 ? "; leave out seconds, year, user and command" : "");
    }

    private static Stream<LocalDate> calendarCycle() {
        return CYCLE_START.datesUntil(CYCLE_START.plusYears(CALENDAR_CYCLE_YEARS));
    }

    /** The first matching minute after the given time. */
    LocalDateTime next(LocalDateTime after) {
        LocalDateTime time = after.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        while (true) {
            if (!matches(time.toLocalDate())) {
                time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
            } else if (!hour.contains(time.getHour())) {
                time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
            } else if (!minute.contains(time.getMinute())) {
                time = time.plusMinutes(1);
            } else {
                return time;
            }
        }
    }

    private boolean matches(LocalDate date) {
        return (day.isUnrestricted() || weekday.isUnrestricted()) ? matchesBothDays(date) : matchesEitherDay(date);
    }

    private boolean matchesBothDays(LocalDate date) {
        return month.contains(date.getMonthValue())
                && day.contains(date.getDayOfMonth())
                && weekday.contains(date.getDayOfWeek().getValue());
    }

    private boolean matchesEitherDay(LocalDate date) {
        return month.contains(date.getMonthValue())
                && (day.contains(date.getDayOfMonth())
                        || weekday.contains(date.getDayOfWeek().getValue()));
    }

    /** Debian's cron requires both day fields to match as soon as one starts with a star, even with a step. */
    boolean cronSelectsDifferentDays() {
        return !day.isUnrestricted()
                && !weekday.isUnrestricted()
                && (day.startsWithStar() || weekday.startsWithStar())
                && calendarCycle().anyMatch(date -> matchesEitherDay(date) != matchesBothDays(date));
    }

    /** Whether it describes an interval instead of times of day. */
    boolean everyHour() {
        return hour.startsWithStar();
    }

    /** Debian's cron also treats a star in the minute field as an interval. */
    boolean isIntervalOnlyForCron() {
        return minute.startsWithStar() && !everyHour();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CronExpression expression && expression.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
