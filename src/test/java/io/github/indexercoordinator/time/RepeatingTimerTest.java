package io.github.indexercoordinator.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class RepeatingTimerTest {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final VirtualTime time = new VirtualTime();
    private Supplier<Duration> interval = () -> INTERVAL;
    private Supplier<Future<?>> tick = Future::succeededFuture;
    private int ticks;
    private final RepeatingTimer timer = new RepeatingTimer(time, "the test's tick", () -> interval.get(), () -> {
        ticks++;
        return tick.get();
    });

    @Test
    void timerContinuesAfterATickThrowsAnError() {
        tick = () -> {
            throw new OutOfMemoryError("simulated");
        };
        timer.start();
        time.advance(INTERVAL.multipliedBy(3));
        assertThat(ticks).isEqualTo(3);
    }

    @Test
    void timerContinuesAfterATickReturnsAFailedFuture() {
        tick = () -> Future.failedFuture("simulated");
        assertThat(timer.startNow().succeeded()).isTrue();
        time.advance(INTERVAL.multipliedBy(2));
        assertThat(ticks).isEqualTo(3);
    }

    @Test
    void timerContinuesIfTheIntervalCannotBeComputed() {
        interval = () -> {
            throw new IllegalStateException("simulated");
        };
        timer.startNow();
        interval = () -> INTERVAL;
        time.advance(INTERVAL.plusSeconds(1));
        assertThat(ticks).isEqualTo(3);
    }

    @Test
    void intervalStartsWhenTheTickHasCompleted() {
        Promise<Void> slow = Promise.promise();
        tick = slow::future;
        timer.startNow();
        timer.startAfter(Duration.ZERO);
        time.advance(Duration.ofMinutes(1));
        slow.complete();
        time.advance(INTERVAL.minusMillis(1));
        assertThat(ticks).isEqualTo(1);
        time.advance(Duration.ofMillis(1));
        assertThat(ticks).isEqualTo(2);
    }

    @Test
    void cancelDuringATickStopsTheTimer() {
        Promise<Void> slow = Promise.promise();
        tick = slow::future;
        timer.startNow();
        timer.cancel();
        slow.complete();
        assertThat(time.armed()).isZero();
        assertThat(timer.isActive()).isFalse();
    }

    @Test
    void restartingTheTimerReplacesTheScheduledTick() {
        timer.start();
        timer.startAfter(Duration.ofSeconds(1));
        time.advance(INTERVAL);
        assertThat(ticks).isEqualTo(1);
        assertThat(time.armed()).isEqualTo(1);
    }

    @Test
    void tickCanChooseItsNextDelay() {
        tick = () -> {
            timer.startAfter(Duration.ofSeconds(1));
            return Future.succeededFuture();
        };
        timer.startNow();
        time.advance(Duration.ofSeconds(3));
        assertThat(ticks).isEqualTo(4);
        assertThat(time.armed()).isEqualTo(1);
    }
}
