package io.github.indexercoordinator.config.host;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneRules;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rule for future times at the end of a zone's file, such as {@code CET-1CEST,M3.5.0,M10.5.0/3} (RFC 8536). */
final class PosixZoneRule {
    private static final String NAME = "(?:[A-Za-z]+|<[^>\\n]+>)";
    private static final String TIME = "[-+]?\\d{1,3}(?::\\d\\d){0,2}";
    private static final String CHANGE = "M(?:[1-9]|1[0-2])\\.[1-5]\\.[0-6](?:/" + TIME + ")?";
    private static final Pattern RULE = Pattern.compile("\\n" + NAME + "(?<standard>" + TIME + ")(?:" + NAME
            + "(?<summer>" + TIME + ")?,(?<start>" + CHANGE + "),(?<end>" + CHANGE + "))?\\n\\z");

    /** The rule applies only after the clock changes that a file lists one by one, and some lists reach 2087. */
    private static final int YEAR = 2099;

    private static final int HOUR = 3600;

    private final Matcher rule;

    private PosixZoneRule(Matcher rule) {
        this.rule = rule;
    }

    /** Empty if the file has no rule, or one in a form that no current zone uses. */
    static Optional<PosixZoneRule> atEndOf(String file) {
        return Optional.of(RULE.matcher(file)).filter(Matcher::find).map(PosixZoneRule::new);
    }

    /** Whether Java's zone has the same offsets, and changes between them at the same moments. */
    boolean describes(ZoneId zone) {
        ZoneRules rules = zone.getRules();
        // The rule counts hours west of UTC, hence the minus.
        int standard = -seconds(rule.group("standard"));
        if (rule.group("start") == null) {
            return rules.getTransitionRules().isEmpty()
                    && offsetAt(rules, startOf(LocalDate.ofYearDay(YEAR, 1))) == standard;
        }
        int summer = rule.group("summer") == null ? standard + HOUR : -seconds(rule.group("summer"));
        return changes(rules, rule.group("start"), standard, summer)
                && changes(rules, rule.group("end"), summer, standard);
    }

    /** @param change as {@code Mmonth.week.weekday/time}, where week 5 is the last and weekday 0 is Sunday */
    private static boolean changes(ZoneRules rules, String change, int offsetBefore, int offsetAfter) {
        String[] parts = change.substring(1).split("[./]", -1);
        int week = Integer.parseInt(parts[1]);
        DayOfWeek weekday = DayOfWeek.SUNDAY.plus(Integer.parseInt(parts[2]));
        LocalDate day = LocalDate.of(YEAR, Integer.parseInt(parts[0]), 1)
                .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, weekday));
        int time = parts.length > 3 ? seconds(parts[3]) : 2 * HOUR;
        Instant moment = startOf(day).plusSeconds(time).minusSeconds(offsetBefore);
        return offsetAt(rules, moment.minusSeconds(1)) == offsetBefore && offsetAt(rules, moment) == offsetAfter;
    }

    private static Instant startOf(LocalDate day) {
        return day.atStartOfDay().toInstant(ZoneOffset.UTC);
    }

    private static int offsetAt(ZoneRules rules, Instant moment) {
        return rules.getOffset(moment).getTotalSeconds();
    }

    private static int seconds(String time) {
        int seconds = 0;
        int unit = HOUR;
        for (String part : time.split(":", -1)) {
            seconds += unit * Math.abs(Integer.parseInt(part));
            unit /= 60;
        }
        return time.startsWith("-") ? -seconds : seconds;
    }
}
