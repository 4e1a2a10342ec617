package io.github.indexercoordinator.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeTextTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0 s, 0 s, 0 ms",
        "40, 0 s, 1 s, 40 ms",
        "25040, 25 s, 26 s, 25 s",
        "119999, 119 s, 2 min, 119 s",
        "184000, 3 min 4 s, 3 min 4 s, 3 min 4 s",
        "7500000, 2 h 5 min, 2 h 5 min, 2 h 5 min",
        "36000000, 10 h, 10 h, 10 h",
        "273600000, 3 d 4 h, 3 d 4 h, 3 d 4 h",
        "-5, 0 s, 0 s, 0 ms"
    })
    void elapsedTimeIsRoundedDownAndRemainingTimeUp(long millis, String passed, String left, String fine) {
        Duration time = Duration.ofMillis(millis);
        assertEquals(passed, TimeText.of(time));
        assertEquals(left, TimeText.atMost(time));
        assertEquals(fine, TimeText.fine(time));
    }

    @Test
    void absoluteTimesUseAConsistentFormat() {
        Instant moment = LocalDateTime.parse("2026-12-27T14:05:09.700")
                .atZone(ZoneId.systemDefault())
                .toInstant();

        assertThat(TimeText.absolute(moment)).isEqualTo("2026-12-27 14:05:09");
        assertThat(TimeText.withZone(moment)).matches("2026-12-27 14:05:09 \\S+");
        assertThat(TimeText.clock(moment, moment.plusSeconds(60))).isEqualTo("14:05:09");
        assertThat(TimeText.clock(moment, moment.plusSeconds(86_400))).isEqualTo("2026-12-27 14:05:09");
    }
}
