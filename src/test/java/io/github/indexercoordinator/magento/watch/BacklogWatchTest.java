package io.github.indexercoordinator.magento.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.status.ViewBacklog;
import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link BacklogWatch} under virtual time, with a price view that has pending changes. */
final class BacklogWatchTest implements BacklogWatch.Source {
    private static final String PRICE = "price";

    private final VirtualTime time = new VirtualTime();
    private final BacklogWatch watch = new BacklogWatch(this, time);
    private SliceProgress slices = SliceProgress.NONE;
    private long version = 1;
    private boolean expected = true;
    private int counts;
    private boolean throwing;

    @Override
    public Future<SliceProgress> slices() {
        if (throwing) {
            throw new IllegalStateException("simulated");
        }
        return Future.succeededFuture(slices);
    }

    @Override
    public Future<Backlogs.Reading> backlogs(SliceProgress known) {
        counts++;
        ViewBacklog backlog = known.views().getOrDefault(PRICE, behind(900));
        return Future.succeededFuture(new Backlogs.Reading(Map.of(PRICE, backlog), Map.of(PRICE, version)));
    }

    @Override
    public Future<Boolean> updatesAreExpected() {
        return Future.succeededFuture(expected);
    }

    private static ViewBacklog behind(long changes) {
        return new ViewBacklog(changes, false, List.of());
    }

    @BeforeEach
    void start() {
        watch.start();
    }

    @Test
    void backlogWatchContinuesAfterAPollHasThrown() {
        throwing = true;
        time.advance(Duration.ofSeconds(5));
        throwing = false;

        time.advance(Duration.ofMinutes(1));

        assertThat(counts).isEqualTo(2);
    }

    @Test
    void tenMinutesWithoutProgressAreAProblemUntilTheViewAdvances() {
        time.advance(Duration.ofMinutes(9));
        assertThat(watch.problems()).isEmpty();

        time.advance(Duration.ofMinutes(1));
        assertThat(watch.problems())
                .extracting(Problem::summary)
                .containsExactly("price (stalled): changes are pending, but none has been indexed for 10 minutes.");

        version++;
        time.advance(Duration.ofMinutes(1));
        assertThat(watch.problems()).isEmpty();
    }

    @Test
    void viewThatKeepsAdvancingIsNotReported() {
        for (int slice = 0; slice < 5; slice++) {
            version++;
            time.advance(Duration.ofMinutes(9));
            assertThat(watch.problems()).isEmpty();
        }
    }

    @Test
    void pauseOrDeploymentRestartsTheTimerForAStalledView() {
        expected = false;
        time.advance(Duration.ofHours(1));
        expected = true;

        time.advance(Duration.ofMinutes(10));
        assertThat(watch.problems()).isEmpty();
        time.advance(Duration.ofMinutes(1));
        assertThat(watch.problems()).hasSize(1);
    }

    @Test
    void sliceProgressAppearsWithinSecondsButIdleShopIsCountedOnceAMinute() {
        time.advance(Duration.ofSeconds(125));
        assertThat(counts).isEqualTo(3);

        slices = new SliceProgress(Map.of(PRICE, behind(400)));
        time.advance(Duration.ofSeconds(5));

        assertThat(watch.of(PRICE)).contains(behind(400));
    }
}
