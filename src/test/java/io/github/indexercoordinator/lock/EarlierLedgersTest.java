package io.github.indexercoordinator.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.event.RunKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests ledgers in forms that only earlier releases wrote, and that their recordings lack. */
final class EarlierLedgersTest {
    private static final String OTHER_RUN = "web2:2:fedcba9876543210";

    @Test
    void runThatVersion02AbandonedIsFoundFromItsFailure() {
        Ledger ledger = read("""
                {"format":2,"fence":5000000,"run":"web1:1:0123456789abcdef",
                "last":{"node":"web1","trigger":"first","source":"http","attempt":1,"startedAt":5000,
                "outcome":"interrupted","endedAt":5000,"failures":1,"failingSince":65000,
                "error":"interrupted and not repeated (onInterrupt: fail)",
                "failingNode":"web1","failingRun":"0123456789abcdef"},
                "wanted":5000000,"settled":5000000,"ids":{"a7937b64b8caa58f":5000000},
                "fields":{"once":{"fence":5000000,"value":{"run":"web1:1:0123456789abcdef"}}}}""");

        assertThat(AbandonedRun.newest(ledger)).hasValueSatisfying(run -> {
            assertThat(run.node()).isEqualTo("web1");
            assertThat(run.runId()).isEqualTo("0123456789abcdef");
            assertThat(run.at()).isEqualTo(Instant.ofEpochSecond(65));
            assertThat(run.isOpenIn(ledger)).isTrue();
        });
    }

    @Test
    void grantThatVersion03UndidIsAbandonedOnlyOnceTheLockIsFree() {
        Ledger ledger = read("""
                {"format":2,"fence":5000000,"run":"web1:1:0123456789abcdef",
                "last":{"node":"web1","trigger":"first","source":"http","startedAt":5000,
                "outcome":"interrupted","detail":"never started","endedAt":7000},
                "wanted":5000000,"next":{"trigger":"first","source":"http","at":5000},
                "ids":{"a7937b64b8caa58f":5000000},
                "fields":{"once":{"fence":5000000,"value":{"run":"web1:1:0123456789abcdef"}}}}""");

        assertThat(AtMostOnce.abandonExpired(ledger, locks(/* takenByAnotherRun= */ true), OTHER_RUN))
                .isEmpty();
        assertThat(AtMostOnce.abandonExpired(ledger, locks(/* takenByAnotherRun= */ false), OTHER_RUN))
                .hasValueSatisfying(next ->
                        assertThat(AtMostOnce.lastFailureWasAbandoned(next)).isTrue());
    }

    /** Version 0.1 accepted any source in a trigger, and gave a queued run the source of the exec before it. */
    @ParameterizedTest
    @ValueSource(strings = {"\"trigger\":\"first\",\"source\":\"exec\"", "\"source\":\"exec\",\"reason\":\"queued\""})
    void jobRunWithTheSourceOfAnExecIsAJobRun(String origin) {
        Ledger ledger = read("""
                {"fence":5000000,"run":"web1:1:0123456789abcdef","tries":1,
                "last":{"node":"web1",%s,"attempt":1,"startedAt":5000},"wanted":5000000}""".formatted(origin));

        assertThat(ledger.last().info().kind()).isEqualTo(RunKind.JOB);
    }

    private static Ledger read(String text) {
        Copy copy = LedgerText.read(text);
        assertThat(copy.fault()).isEmpty();
        return copy.ledger();
    }

    private static LockObservation locks(boolean takenByAnotherRun) {
        long clock = 70_000_000;
        return new LockObservation(
                /* jobTaken= */ takenByAnotherRun,
                /* unrecordedHolder= */ takenByAnotherRun,
                /* groupTaken= */ false,
                clock,
                clock,
                /* missingClockMicros= */ 0,
                /* undatedFence= */ 0,
                Duration.ZERO,
                List.of(),
                LockObservation.Doubt.NONE);
    }
}
