package io.github.indexercoordinator.config;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneOffsetTransitionRule;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A job's cron schedule. At a daylight saving change, a time in a repeated hour runs only at its first occurrence, and
 * a time in a skipped hour runs at the moment of the change. An expression whose hour field starts with a star keeps
 * its interval instead.
 *
 * @param expression the cron expression
 * @param zone the time zone of the expression; {@code @every} ignores it
 */
public record Schedule(CronExpression expression, ZoneId zone) {
    // Clocks are never set back by more than this. The search starts this much earlier, so that it finds the second
    // occurrence of a repeated local time.
    private static final int LONGEST_REPETITION_HOURS = 3;

    static List<Schedule> allIn(List<CronExpression> expressions, ZoneId zone) {
        return expressions.stream()
                .map(expression -> new Schedule(expression, zone))
                .toList();
    }

    /**
     * {@return the first scheduled time after a moment}
     *
     * @param after the moment, which is excluded
     */
    public Instant next(Instant after) {
        if (expression.interval().isPresent()) {
            return expression
                    .next(LocalDateTime.ofInstant(after, ZoneOffset.UTC))
                    .toInstant(ZoneOffset.UTC);
        }
        ZoneRules rules = zone.getRules();
        TreeSet<Instant> slots = new TreeSet<>();
        LocalDateTime time =
                LocalDateTime.ofInstant(after, zone).minusHours(repeats(rules) ? LONGEST_REPETITION_HOURS : 0);
        do {
            time = expression.next(time);
            moments(time, rules).stream()
                    .filter(moment -> moment.isAfter(after))
                    .forEach(slots::add);
        } while (slots.isEmpty() || time.atZone(zone).toInstant().isBefore(slots.first()));
        return slots.first();
    }

    /** How Debian's cron would run this expression differently; empty if it would not. */
    List<String> differencesFromCron() {
        List<String> differences = new ArrayList<>();
        if (expression.pattern().filter(CronPattern::isIntervalOnlyForCron).isPresent()
                && zone.getRules().getTransitionRules().stream().anyMatch(this::runsDuring)) {
            differences.add("differs from cron at daylight saving changes in " + zone
                    + ": a repeated hour runs once (cron: twice)"
                    + " and a skipped hour causes one run (cron: none); use UTC or other hours to avoid this");
        }
        return differences;
    }

    private boolean runsDuring(ZoneOffsetTransitionRule rule) {
        return IntStream.range(0, CronPattern.CALENDAR_CYCLE_YEARS)
                .mapToObj(year -> rule.createTransition(CronPattern.CYCLE_START.getYear() + year))
                .anyMatch(change -> {
                    LocalDateTime start = change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter();
                    return expression
                            .next(start.minusMinutes(1))
                            .isBefore(start.plus(change.getDuration().abs()));
                });
    }

    private boolean repeats(ZoneRules rules) {
        return expression.everyHour() && !rules.isFixedOffset();
    }

    private List<Instant> moments(LocalDateTime time, ZoneRules rules) {
        List<ZoneOffset> offsets = rules.getValidOffsets(time);
        if (offsets.isEmpty()) {
            ZoneOffsetTransition gap = rules.getTransition(time);
            return expression.everyHour() ? List.of() : List.of(gap.getInstant());
        }
        return offsets.stream()
                .limit(expression.everyHour() ? 2 : 1)
                .map(time::toInstant)
                .toList();
    }
}
