package io.github.indexercoordinator.monitor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.lock.Pause;
import io.github.indexercoordinator.testing.Eventually;
import io.github.indexercoordinator.testing.ObservedFleet;
import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests paused jobs. A pause drops triggers, but missed runs and overdue jobs must still be reported. */
@Tag("gate")
final class PausedJobTest {
    private final VirtualFleet fleet;

    PausedJobTest(@TempDir Path folder) {
        fleet = new VirtualFleet(folder);
    }

    @Test
    void droppedTriggerIsNotifiedFifteenMinutesAfterThePauseEnds() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        shop.pause("a", Duration.ofHours(1));
        assertThat(fleet.trigger("web1", "a", "t1")).isEqualTo("skipped paused");
        fleet.advanceSeconds(1800);
        shop.resume("a");
        fleet.advanceSeconds(14 * 60);
        assertThat(shop.problems()).containsExactly("missed-run a");
        assertThat(shop.messages()).isEmpty();

        fleet.advanceSeconds(120);
        assertThat(shop.messages()).containsExactly("opened missed-run a");

        fleet.trigger("web1", "a", "t2");
        fleet.exit(0, 0);
        fleet.advanceSeconds(60);
        assertThat(shop.messages()).containsExactly("opened missed-run a", "recovered missed-run a");
    }

    @ParameterizedTest
    @CsvSource({"24, 1, ''", "25, 1, long-pause price", "26, -1, ''"})
    void pauseIsAProblemAfterADayUntilItEnds(int hoursAgo, int hoursLeft, String expected) throws Exception {
        long since = SnapshotBuilder.NOW.minus(Duration.ofHours(hoursAgo)).toEpochMilli();
        long until = SnapshotBuilder.NOW.plus(Duration.ofHours(hoursLeft)).toEpochMilli();
        SnapshotBuilder snapshot = new SnapshotBuilder("");
        snapshot.pause = new Pause(1, until * 1000, "ops", "import", since);

        assertThat(snapshot.problems()).isEqualTo(expected);
    }

    @Test
    void runSoonAfterAPausePreventsTheMissedRunNotification() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { expectEvery: 10m } }");
        shop.pause("a", Duration.ofHours(1));
        fleet.trigger("web1", "a", "t1");
        fleet.advanceSeconds(3600 + 300);

        fleet.trigger("web1", "a", "t2");
        fleet.exit(0, 0);
        fleet.advanceSeconds(60);

        assertThat(shop.problems()).isEmpty();
        assertThat(shop.messages()).isEmpty();
    }

    @Test
    void repeatedPausesStopTheOverdueClockWithoutResettingIt() throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: { expectEvery: 5m } }");
        fleet.trigger("web1", "a", "t1");
        fleet.exit(0, 0);
        for (int minute = 1; minute <= 19; minute++) {
            fleet.advanceSeconds(30);
            shop.pause("a", Duration.ofHours(1));
            fleet.advanceSeconds(30);
            shop.resume("a");
        }
        assertThat(shop.problems()).isEmpty();

        fleet.advanceSeconds(60);
        shop.pause("a", Duration.ofMinutes(5));
        fleet.advanceSeconds(400);
        assertThat(shop.messages()).containsExactly("opened overdue a");
    }

    @Test
    void newestPauseOrResumeWinsAfterADataLoss() throws Exception {
        fleet.time().advance(Duration.ofDays(57 * 365)); // The clock must be past 2024, from which pauses are numbered.
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {}, b: {} }");
        shop.pause("a", Duration.ofHours(1));
        shop.resume("a");
        shop.pause("b", Duration.ofHours(1));
        fleet.advanceSeconds(120);

        fleet.store().forget();
        shop.pause("a", Duration.ofHours(1));
        shop.resume("b");
        fleet.advanceSeconds(120);

        assertThat(fleet.trigger("web1", "a", "t1")).isEqualTo("skipped paused");
        assertThat(fleet.trigger("web1", "b", "t2")).startsWith("lock-won");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    void scriptThatPausesAndResumesPreservesAnOperatorsPause(int hours) throws Exception {
        ObservedFleet shop = new ObservedFleet(fleet, "indexers: { a: {} }");
        shop.pause("a", Duration.ofHours(hours));
        Pause before = fleet.ledger("a").pause();
        for (int failure = 0; failure < 2; failure++) {
            fleet.advanceSeconds(10);
            Eventually.answer(
                    fleet.operations().pauseAtLeast("a", new Pause.Order(Duration.ofHours(4), "script", "deploy")));
            assertThat(shop.status("a").remainingPause().orElseThrow()).isGreaterThanOrEqualTo(Duration.ofHours(4));
        }

        Eventually.answer(fleet.operations().resume("a", "deploy"));

        assertThat(fleet.ledger("a").pause())
                .extracting(Pause::by, Pause::untilMicros)
                .containsExactly("ops", before.untilMicros());
    }
}
