package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warnings and errors for schedules that are probably mistakes, and the corrections that they suggest. */
final class ScheduleAdviceTest {

    @TempDir
    Path folder;

    private List<String> warningsOf(String schedule) {
        return new LoadedConfiguration(folder)
                .of("jobs: { feed: { command: [work], directory: ., scheduleZone: UTC, schedule: '%s' } }"
                        .formatted(schedule))
                .warnings();
    }

    @ParameterizedTest
    @ValueSource(strings = {"* 4 * * *", "* 0 1 * *", "* */2 * * *", "* 4,16 * * MON", "*/1 4 * * *", "* 8-20/4 * * *"})
    void everyMinuteOfSingleHoursCausesAWarning(String schedule) {
        assertThat(warningsOf(schedule)).singleElement().asString().contains("sixty times", "write 0 as the minute");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"* * * * *", "* */1 * * *", "* 9-17 * * 1-5", "* 23,0-5 * * *", "0-59 4 * * *", "*/5 4 * * *"})
    void everyMinuteOfAPeriodIsAccepted(String schedule) {
        assertThat(warningsOf(schedule)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        16 14 * * * America/Detroit     | set scheduleZone
        0 16 14 * * * Europe/Berlin     | set scheduleZone
        0 6 * * * utc                   | set scheduleZone
        0 6 * * * CEST                  | set scheduleZone
        0 6 * * * America/Detriot       | set scheduleZone
        0 6 * * * PST                   | set scheduleZone
        0 6 * * * +02:00                | set scheduleZone
        @daily Asia/Tokyo               | set scheduleZone
        CRON_TZ=Asia/Tokyo 0 6 * * *    | set scheduleZone
        0 0 6 * * MON                   | write "0 6 * * MON"
        every 10 minutes                | write "@every 10m"
        Every hour                      | write "@every 1h"
        every 30s                       | write "@every 30s"
        2 days                          | write "@every 2d"
        every 2 months                  | must not be in words
        every day at 3 am               | must not be in words
        at 5am every day Europe/Berlin  | must not be in words
        daily                           | must not be in words
        """)
    void zoneOrWordsInAScheduleGetTheirOwnAdvice(String schedule, String advice) {
        assertThatThrownBy(() -> CronExpression.parse(schedule)).hasMessageContaining(advice);
    }

    private static long slotsIn2027(String text) throws Exception {
        CronExpression expression = CronExpression.parse(text);
        LocalDateTime first = expression.next(LocalDateTime.of(2026, 12, 31, 23, 59));
        return Stream.iterate(first, time -> time.getYear() == 2027, expression::next)
                .count();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0 9 1-7 * MON           | 124  | 0 9 * * MON#1       | 12
        0 9 1,2,3,4,5,6,7 * 0   | 124  | 0 9 * * SUN#1       | 12
        0 9 8-14,22-28 * 2      | 196  | 0 9 * * TUE#2,TUE#4 | 24
        0 9 15-21 6 sat,sun     | 13   | 0 9 * 6 SAT#3,SUN#3 | 2
        0 9 25-31 1 FRI         | 11   | 0 9 * 1 FRIL        | 1
        0 9 1-31 * MON          | 365  | 0 9 * * MON         | 52
        0 9 1-7 * 0-6           | 365  | 0 9 1-7 * *         | 84
        */90 * * * *            | 8760 | @every 90m          | 5840
        0-59/120 * * * *        | 8760 | @every 120m         | 4380
        0 */120 * * *           | 365  | @every 120h         | 73
        0 0 */73 * *            | 12   | @every 73d          | 5
        """)
    @Tag("gate")
    void misleadingScheduleKeepsItsMeaningAndWarnsWithTheIntendedForm(
            String written, long slots, String suggested, long meant) throws Exception {
        assertThat(warningsOf(written)).singleElement().asString().contains('"' + suggested + '"');
        assertThat(slotsIn2027(written)).isEqualTo(slots);
        assertThat(slotsIn2027(suggested)).isEqualTo(meant);
        assertThat(warningsOf(suggested)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0 9 2-8 * TUE       | write "0 9 2-8 * *" and test the weekday in the job
        0 9 25-31 * FRI     | can fall outside these days
        */90 9-17 * * 1-5   | ignores the other fields, so it can run on other days
        0 9 1,8-14 * MON    | write "0 9 1,8-14 * *" and test the weekday in the job
        0 9 1-8 * MON       | write "0 9 1-8 * *" and test the weekday in the job
        0 0 1 3/18 *        | write * in that field
        0 0 1 */18 *        | test the date in the job
        """)
    void scheduleWarningExplainsWhenNoExactFormExists(String written, String advice) {
        assertThat(warningsOf(written)).singleElement().asString().contains(advice);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"*/60 * * * *", "0 */24 * * *", "0 0 1 */12 *", "0 0 * * */7", "30 4 1,15 * 5", "0 9 1-7 * *"})
    void plausibleScheduleGetsNoWarning(String written) {
        assertThat(warningsOf(written)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0 0 9 1-7 * MON     | write "0 9 * * MON#1"
        0 0 9 8-14 * 5      | write "0 9 * * FRI#2"
        0 0 4 13 * FRI      | would run on more days
        0 0 9 */2 * MON     | write "0 9 */2 * MON"
        15 0 9 1-7 * MON    | would run on more days
        0 0 9 1 1 ? 2030    | it runs every year
        0 9 1 * ? *         | if the last is the year, as in AWS
        0 9 ? * 2 *         | if the last is the year, as in AWS
        0 9 ? * 6-2         | 1 is Monday here, but Sunday in Quartz
        0 4 L-3 * *         | select different days
        0 4 L * MON         | runs on the days of either
        0 4 * * FRI-TUE/2   | write 5,0,2
        0 22-4/3 * * *      | write 22,1,4
        -                   | empty schedule
        @every PT1H30M      | write "@every 90m"
        """)
    void scheduleErrorSuggestsAnEquivalentOrExplainsTheDifference(String written, String advice) {
        assertThatThrownBy(() -> CronExpression.parse(written)).hasMessageContaining(advice);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 1 * * * || 0 5 * * *", "0|30 1|5 * * *", "@daily||@hourly", "@every 5m || @daily"})
    void alternativesAreRejectedInFavorOfAList(String written) {
        String yaml = """
                defaults: { schedule: "%1$s" }
                jobs:
                  a: { schedule: "%1$s" }
                  b: { schedule: ["@daily", "%1$s"] }
                  c: { expectSchedule: "%1$s" }
                """.formatted(written);

        assertThat(new LoadedConfiguration(folder).faultsOf(yaml))
                .hasSize(4)
                .allSatisfy(fault -> assertThat(fault).contains("write a list"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0 3 1-7 * */7    | 12
        0 3 */2 * MON    | 27
        0 3 *,1 * MON    | 52
        0 3 13 * *,5     | 12
        0 3 1,15 * FRI   | 73
        0 3 1-31/2 * MON | 211
        """)
    void bothDayFieldsMustMatchOnlyIfOneStartsWithAStar(String schedule, long slots) throws Exception {
        assertThat(slotsIn2027(schedule)).isEqualTo(slots);
        assertThat(warningsOf(schedule)).isEmpty();
        assertThat(new LoadedConfiguration(folder)
                        .of("jobs: { feed: { command: [], scheduleZone: UTC, expectSchedule: '%s' } }"
                                .formatted(schedule))
                        .warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"* * 7 * *", "* * 1,15 * *", "*/1 * L * *", "* * * * 0", "* * * * MON#1"})
    void everyMinuteOfSingleDaysCausesAWarning(String schedule) {
        assertThat(warningsOf(schedule)).singleElement().asString().contains("1,440 times", "write 0 as the minute");
    }

    @ParameterizedTest
    @ValueSource(strings = {"* * 1-7 * *", "* * * * 6,0", "* * * 12 *", "* 9-17 7 * *", "0-59 * 7 * *", "0 * 7 * *"})
    void everyMinuteOfSeveralDaysOrOfChosenHoursIsAccepted(String schedule) {
        assertThat(warningsOf(schedule)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"every 1M", "3M", "Every 6 M"})
    void unitThatCouldMeanMonthsIsNotCorrectedToMinutes(String schedule) {
        assertThatThrownBy(() -> CronExpression.parse(schedule))
                .hasMessageContaining("minutes or months")
                .hasMessageNotContaining("\"@every");
    }
}
