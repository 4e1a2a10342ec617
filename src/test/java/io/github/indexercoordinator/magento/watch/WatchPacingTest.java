package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.e2e.Fleet;
import io.github.indexercoordinator.event.RunOutcome;
import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.Holder;
import io.github.indexercoordinator.lock.LastRun;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.LockStatus;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.SavedProgress;
import io.github.indexercoordinator.magento.install.ShopDatabase;
import io.github.indexercoordinator.magento.plan.ShopJobs;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the changelog watch polls and triggers a job that also runs on schedule once a minute. */
final class WatchPacingTest {
    private static final long START = 600_000;
    private static final long END = 1_200_000;
    private static final Duration SPACING = Duration.ofSeconds(15);

    private static LockStatus status(long now, long startedAt, long endedAt) {
        return status(now, startedAt, endedAt, TriggerOrigin.CHANGELOG);
    }

    private static LockStatus status(long now, long startedAt, long endedAt, TriggerOrigin origin) {
        RunInfo run = new RunInfo(
                "web1",
                "id",
                origin.source(),
                "",
                RunInfo.Reason.TRIGGER,
                1,
                "",
                "",
                startedAt,
                endedAt == 0 ? RunOutcome.NONE : RunOutcome.SUCCEEDED,
                "",
                endedAt,
                RunInfo.Failures.NONE);
        Ledger ledger = new Ledger(
                new LastRun(startedAt, "web1:1:a", 0, run),
                0,
                0,
                Ledger.NONE.nextTrigger(),
                Ledger.NONE.pause(),
                Map.of(),
                Map.of());
        Holder holder = new Holder("cron", "web1:1:a", Optional.empty(), "redis", Optional.empty(), Optional.empty());
        return new LockStatus(
                "cron",
                ledger,
                now * 1000,
                Map.of("redis", Optional.of(holder).filter(held -> endedAt == 0)),
                Map.of(),
                Map.of());
    }

    /** Simulates ten minutes of polling, and returns the number of runs, including the ten scheduled runs. */
    private static int simulate(long length, long clockSkew, boolean advances) {
        WatchPacing pacing = new WatchPacing();
        long started = 1;
        int runs = 0;
        for (long now = START; now < END; now += 100) {
            boolean running = now < started + length;
            LockStatus status = status(now, started, running ? 0 : started + length + clockSkew);
            long version = advances ? runs - (running ? 1 : 0) : 0;
            boolean due = pacing.delay(Map.of("price", version), status, Duration.ZERO)
                    .filter(Duration::isZero)
                    .isPresent();
            assertThat(due && running).isFalse();
            if (due || (!running && now / 60_000 > started / 60_000)) {
                started = now;
                runs++;
            }
        }
        return runs;
    }

    @ParameterizedTest
    @CsvSource({"500, 0", "1300, 0", "2900, 0", "7000, 0", "15000, 0", "1000, 30000", "2000, -30000"})
    void watchRunsTakeAboutAThirdOfTheTimeUnderConstantChanges(long length, long clockSkew) {
        assertThat((double) simulate(length, clockSkew, true) * length / (END - START))
                .isBetween(0.2, 0.37);
    }

    @ParameterizedTest
    @CsvSource({
        "CHANGELOG, 2000, 14000",
        "CHANGELOG, 15999, 1",
        "CHANGELOG, 16000, 0",
        "ORDINARY, 2000, 2000",
        "ORDINARY, 4000, 0"
    })
    void spacingCountsFromTheStartOfAWatchRun(TriggerOrigin origin, long now, long delay) {
        assertThat(new WatchPacing().delay(Map.of("price", 1L), status(now, 1000, 2000, origin), SPACING))
                .contains(Duration.ofMillis(delay));
    }

    @ParameterizedTest
    @CsvSource({
        "CHANGELOG, 12000, 10000, 11000, 13000",
        "CHANGELOG, 25000, 10000, 11000, 0",
        "CHANGELOG, 57000, 55000, 56000, 5000",
        "CHANGELOG, 60000, 55000, 56000, 2000",
        "CHANGELOG, 62000, 55000, 56000, 8000",
        "CHANGELOG, 12000, 10000, 0, 0",
        "CHANGELOG, 12000, 90000, 11000, 0",
        "ORDINARY, 12000, 10000, 11000, 0"
    })
    void pollsPauseUntilTheSpacingEndsOrTheScheduledRunHasStarted(
            TriggerOrigin origin, long now, long startedAt, long endedAt, long pause) {
        assertThat(ChangelogWatch.timeWithoutPolls(status(now, startedAt, endedAt, origin), SPACING))
                .hasMillis(pause);
    }

    @Test
    void watchDelaysItsNextPollByTheRestOfTheSpacing() throws Exception {
        ShopJobs jobs = new ShopJobs(Fleet.indexCronConfiguration("watchSpacing: 15s"), WatchPacingTest::unexpected);
        ChangelogWatch watch = new ChangelogWatch(
                () -> jobs,
                new ShopDatabase(WatchPacingTest::unexpected, WatchPacingTest::unexpected, "", Map.of()),
                WatchPacingTest::unexpected,
                InstantSource.system());

        Future<Duration> delay =
                watch.triggerIfDue(Map.of("price", 1L), status(12000, 10000, 11000), Duration.ofSeconds(1));

        assertThat(delay.result()).hasSeconds(13);
    }

    private static <T> Future<T> unexpected(Object request) {
        throw new AssertionError("unexpected request: " + request);
    }

    @Test
    void spacingDoesNotShortenTheRestPeriodAfterARun() {
        assertThat(new WatchPacing().delay(Map.of("price", 1L), status(9000, 1000, 9000), SPACING))
                .contains(Duration.ofSeconds(16));
    }

    @Test
    void runStartInTheFutureDoesNotProlongTheWatchSpacing() {
        WatchPacing pacing = new WatchPacing();
        assertThat(pacing.delay(Map.of("price", 1L), status(2000, 3_600_000, 2000), SPACING))
                .contains(SPACING);
        assertThat(pacing.delay(Map.of("price", 1L), status(17_000, 3_600_000, 2000), SPACING))
                .contains(Duration.ZERO);
    }

    @Test
    void watchAddsNoRunsBetweenLongScheduledRuns() {
        assertThat(simulate(40_000, 0, true)).isEqualTo(10);
    }

    @Test
    void restPeriodAfterABacklogDependsOnItsLastSlice() {
        LockStatus ended = status(301_000, 1000, 301_000);
        Ledger sliced = SavedProgress.record(ended.ledger(), ended.ledger().last(), Instant.ofEpochMilli(299_000));

        assertThat(new WatchPacing().delay(Map.of("price", 1L), ended, Duration.ZERO))
                .isEmpty();
        assertThat(new WatchPacing().delay(Map.of("price", 1L), ended.withLedger(sliced), Duration.ZERO))
                .contains(Duration.ofSeconds(4));
    }

    @Test
    void restPeriodAfterALongLastSliceIsCapped() {
        LockStatus ended = status(301_000, 1000, 301_000);
        Ledger sliced = SavedProgress.record(ended.ledger(), ended.ledger().last(), Instant.ofEpochMilli(271_000));

        assertThat(new WatchPacing().delay(Map.of("price", 1L), ended.withLedger(sliced), Duration.ZERO))
                .contains(Duration.ofSeconds(6));
    }

    @Test
    void viewThatDoesNotAdvanceGetsOneExtraRun() {
        assertThat(simulate(1000, 0, false)).isEqualTo(11);
    }

    @Test
    void stalledViewDoesNotDelayOtherViews() {
        WatchPacing pacing = new WatchPacing();
        assertThat(pacing.delay(Map.of("feed", 1L), status(5000, 1000, 2000), Duration.ZERO))
                .contains(Duration.ZERO);
        LockStatus afterRun = status(9000, 5000, 6000);
        assertThat(pacing.delay(Map.of("feed", 1L), afterRun, Duration.ZERO)).contains(Duration.ofSeconds(7));
        assertThat(pacing.delay(Map.of("feed", 1L, "price", 4L), afterRun, Duration.ZERO))
                .contains(Duration.ZERO);
    }
}
