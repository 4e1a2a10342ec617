package io.github.indexercoordinator.trigger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TriggerSlotTest {
    @ParameterizedTest
    @CsvSource({
        "2026-11-30T02:10:00Z,     PT1M,  2026-11-30T02:10Z",
        "2026-11-30T02:10:59.999Z, PT1M,  2026-11-30T02:10Z",
        "2026-11-30T02:11:00Z,     PT1M,  2026-11-30T02:11Z",
        "2026-11-30T02:14:59Z,     PT5M,  2026-11-30T02:10Z",
        "2026-11-30T02:14:59Z,     PT24H, 2026-11-30T00:00Z",
        "2026-11-30T02:10:44Z,     PT15S, 2026-11-30T02:10:30Z",
        "2026-11-30T02:10:44Z,     PT90S, 2026-11-30T02:10:30Z",
    })
    void allInstantsInASlotShareItsTriggerId(Instant now, Duration length, String id) {
        assertEquals(id, new TriggerSlot(length).id(now));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "PT0.5S", "PT1.5S", "PT-1M"})
    void slotLengthMustBeAPositiveNumberOfWholeSeconds(Duration length) {
        assertThrows(IllegalArgumentException.class, () -> new TriggerSlot(length));
    }

    @ParameterizedTest
    @CsvSource({
        "2026-11-30T02:10Z, 2026-11-30T02:10:00Z",
        "2026-11-30T02:10:30Z, 2026-11-30T02:10:30Z",
    })
    void slotStartIsParsedFromItsId(String id, Instant begin) {
        assertEquals(begin, TriggerSlot.startOf(id));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nightly", "2026-13-30T02:10Z", "2026-11-30"})
    void idThatIsNotASlotStartsAtTheMinimumInstant(String id) {
        assertEquals(Instant.MIN, TriggerSlot.startOf(id));
    }

    @ParameterizedTest
    @CsvSource({
        "1,2026-03-29T01:30,Europe/Berlin,false",
        "10,2026-03-29T01:30,Europe/Berlin,false",
        "60,2026-03-29T01:30,Europe/Berlin,false",
        "45,2026-01-01T00:45,UTC,true",
        "7,2026-01-01T00:56,UTC,true",
        "300,2026-01-01T20:00,UTC,true",
        "2880,2026-01-31T03:00,UTC,true",
        "1440,2026-03-29T01:30,Europe/Berlin,true",
        "1440,2026-03-30T01:30,Europe/Berlin,true",
        "1440,2026-01-01T00:00,Europe/London,true",
        "1440,2026-03-30T03:00,Europe/Berlin,false",
        "1440,2026-03-30T00:00,UTC,false"
    })
    void callsThatMayShareASlotAreRecognized(int minutes, LocalDateTime call, ZoneId zone, boolean endangered) {
        assertThat(new TriggerSlot(Duration.ofMinutes(minutes)).mayShareSlot(call.atZone(zone)))
                .isEqualTo(endangered);
    }
}
