package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.yaml.InvalidValueException;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronExpressionTest {
    private static final LocalDateTime START = LocalDateTime.of(2027, 1, 1, 0, 0);

    private final Random random = new Random(1);

    private record GeneratedField(String text, IntPredicate matches) {}

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            @Hourly                ; 0 * * * *
            @weekly                ; 0 0 * * 7
            @annually              ; 0 0 1 january *
            0 3 * * sun-thu        ; 0 3 * * 0,1,2,3,4
            0 3 * * SUN-SAT        ; 0 3 * * *
            0 3 * * friday-sun     ; 0 3 * * 5,6,7
            */60 */24 * * *        ; 0 0 * * *
            # Forms beyond cron's syntax
            /20 3/10 * * 7/2       ; 0,20,40 3,13,23 * * 0,2,4,6
            0 0 */1 * 1            ; 0 0 * * 1
            """)
    void equivalentExpressionsHaveTheSameTimes(String written, String plain) throws Exception {
        assertThat(times(written)).isEqualTo(times(plain));
    }

    @Test
    @Tag("gate")
    void generatedExpressionsAgreeWithAnEnumerationOfTheCalendar() throws Exception {
        for (int i = 0; i < 300; i++) {
            GeneratedField minute = field(0, 59);
            GeneratedField hour = field(0, 23);
            GeneratedField day = field(1, 28);
            GeneratedField month = field(1, 12);
            GeneratedField weekday = field(0, 7);
            String text = String.join(" ", minute.text(), hour.text(), day.text(), month.text(), weekday.text());
            List<LocalDateTime> expected = Stream.iterate(START, date -> date.plusDays(1))
                    .filter(date -> month.matches().test(date.getMonthValue()) && matchesDay(date, day, weekday))
                    .flatMap(date -> IntStream.range(0, 24 * 60).mapToObj(date::plusMinutes))
                    .filter(time -> hour.matches().test(time.getHour())
                            && minute.matches().test(time.getMinute()))
                    .filter(START::isBefore)
                    .limit(20)
                    .toList();
            assertThat(times(text)).as(text).isEqualTo(expected);
        }
    }

    @Test
    void mistypedCronExpressionIsRejectedOrYieldsIncreasingTimes() {
        String typos = "*/,-0379 L#?|@";
        for (int i = 0; i < 3000; i++) {
            StringBuilder text = new StringBuilder("0-10/2 1,2 */3 feb 1-5");
            int at = random.nextInt(text.length());
            text.replace(at, at + random.nextInt(4), String.valueOf(typos.charAt(random.nextInt(typos.length()))));
            try {
                assertThat(times(text.toString())).as("%s", text).isSorted().doesNotHaveDuplicates();
            } catch (InvalidValueException rejected) {
                assertThat(rejected.getMessage())
                        .containsPattern("minute|hour|day|month|never runs|write a list|first is seconds");
            }
        }
    }

    private static boolean matchesDay(LocalDateTime date, GeneratedField day, GeneratedField weekday) {
        int iso = date.getDayOfWeek().getValue();
        boolean byDay = day.matches().test(date.getDayOfMonth());
        boolean byWeekday = weekday.matches().test(iso) || weekday.matches().test(iso % 7);
        return (day.text().startsWith("*") || weekday.text().startsWith("*"))
                ? (byDay && byWeekday)
                : (byDay || byWeekday);
    }

    private GeneratedField field(int min, int max) {
        int from = random.nextInt(min, max + 1);
        int to = random.nextInt(from, max + 1);
        int step = random.nextInt(2, max + 5);
        return switch (random.nextInt(5)) {
            case 0 -> new GeneratedField("*", value -> true);
            case 1 -> new GeneratedField("*/" + step, value -> (value - min) % step == 0);
            case 2 -> new GeneratedField(to + "," + from, value -> value == from || value == to);
            case 3 -> new GeneratedField(from + "-" + to, value -> value >= from && value <= to);
            default ->
                new GeneratedField(
                        from + "-" + to + "/" + step,
                        value -> value >= from && value <= to && (value - from) % step == 0);
        };
    }

    private static List<LocalDateTime> times(String text) throws InvalidValueException {
        return Stream.iterate(START, CronExpression.parse(text)::next)
                .skip(1)
                .limit(20)
                .toList();
    }
}
