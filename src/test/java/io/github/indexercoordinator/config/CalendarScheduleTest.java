package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.List;
import java.util.Random;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the schedule forms that Java schedulers add to cron: {@code L}, {@code #} and {@code @every}. */
final class CalendarScheduleTest {
    private static final List<String> DAYS = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");
    private static final List<String> ZONES =
            List.of("UTC", "Europe/Berlin", "America/New_York", "America/Santiago", "Australia/Lord_Howe");

    /**
     * Quartz computes the expected local times in UTC, because in a real zone it drops a time that a clock change
     * skips. {@link Schedule} runs a skipped time at the clock change, and a repeated time at its first occurrence.
     */
    @Test
    @SuppressWarnings("JavaUtilDate")
    @Tag("gate")
    void calendarFormsAgreeWithQuartzAcrossClockChanges() throws Exception {
        Random random = new Random(1);
        int atClockChange = 0;
        for (int round = 0; round < 400; round++) {
            int day = random.nextBoolean() ? 0 : random.nextInt(7);
            int nth = random.nextInt(7);
            String time = random.nextInt(60) + " " + random.nextInt(4);
            String month = random.nextBoolean() ? "*" : (1 + random.nextInt(3)) + ",10,11";
            String weekday = nth == 0 ? "L" : "#" + nth;
            String ours = nth == 6 ? "L " + month + " *" : "* " + month + " " + DAYS.get(day) + weekday;
            String theirs = nth == 6 ? "L " + month + " ?" : "? " + month + " " + (day + 1) + weekday;
            org.quartz.CronExpression quartz = new org.quartz.CronExpression("0 " + time + " " + theirs);
            quartz.setTimeZone(TimeZone.getTimeZone("UTC"));
            ZoneId zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
            Schedule schedule = new Schedule(CronExpression.parse(time + " " + ours), zone);

            LocalDateTime local = LocalDateTime.of(2027 + random.nextInt(10), 1, 15, 12, 0);
            Instant slot = local.atZone(zone).toInstant();
            for (int run = 0; run < 15; run++) {
                Date next = quartz.getNextValidTimeAfter(Date.from(local.toInstant(ZoneOffset.UTC)));
                local = LocalDateTime.ofInstant(next.toInstant(), ZoneOffset.UTC);
                int passes = zone.getRules().getValidOffsets(local).size();
                atClockChange += passes == 1 ? 0 : 1;
                slot = schedule.next(slot);

                assertThat(slot)
                        .as("%s", schedule)
                        .isEqualTo(
                                passes == 0
                                        ? zone.getRules().getTransition(local).getInstant()
                                        : local.atZone(zone).toInstant());
            }
        }
        assertThat(atClockChange).isGreaterThan(10);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        @every 10s          | 2027-10-31T00:59:45Z | 2027-10-31T00:59:50Z 2027-10-31T01:00:00Z 2027-10-31T01:00:10Z
        @every 7s           | 1970-01-01T00:00:56Z | 1970-01-01T00:01:03Z 1970-01-01T00:01:10Z
        @Every 1d           | 2027-03-27T12:00:00Z | 2027-03-28T00:00:00Z 2027-03-29T00:00:00Z
        0 4 15,l * *        | 2028-02-01T00:00:00Z | 2028-02-15T03:00:00Z 2028-02-29T03:00:00Z
        0 4 ? * mon#1,FRIL  | 2027-01-01T00:00:00Z | 2027-01-04T03:00:00Z 2027-01-29T03:00:00Z
        """)
    void intervalAndCalendarFormsYieldTheExpectedSlots(String expression, Instant after, String slots)
            throws Exception {
        Schedule schedule = new Schedule(CronExpression.parse(expression), ZoneId.of("Europe/Berlin"));
        List<Instant> expected =
                Stream.of(slots.split(" ", -1)).map(Instant::parse).toList();

        assertThat(Stream.iterate(schedule.next(after), schedule::next).limit(expected.size()))
                .isEqualTo(expected);
        assertThat(schedule.expression().withQuartzWeekdays()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        @every 4s            | from 5s
        @every 5500ms        | whole seconds
        @every               | needs a duration
        0 4 * * 1#1          | needs the day's name
        0 4 * * 5L           | needs the day's name
        0 4 * * MON#6        | write MONL
        0 4 L * MON          | the other day field must be *
        0 4 1-7 * MON#1      | the other day field must be *
        0 4 L-3 * *          | is not supported
        */10 * * * * *       | write "@every 10s"
        0,30 * * * * ?       | write "@every 30s"
        0 30 2 * * *         | write "30 2 * * *"
        0 0 4 ? * MON#1 *    | write "0 4 * * MON#1"
        */7 * * * * *        | leave out seconds
        */2 * * * * *        | leave out seconds
        */10 * 9 * * *       | leave out seconds
        15 * * * * *         | leave out seconds
        0 0 4 ? * 6#3        | write their names
        0 0 4 13 * FRI       | leave out seconds
        """)
    void rejectedScheduleSuggestsWhatToWrite(String expression, String advice) {
        assertThatThrownBy(() -> CronExpression.parse(expression)).hasMessageContaining(advice);
    }
}
