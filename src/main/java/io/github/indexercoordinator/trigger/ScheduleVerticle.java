package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.time.BootClock;
import io.github.indexercoordinator.time.RepeatingTimer;
import io.github.indexercoordinator.time.VertxTimers;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's {@link SchedulePoller} once a second. */
public final class ScheduleVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleVerticle.class);

    private final LiveConfiguration live;
    private final Predicate<String> outdated;
    private final TriggerIntake intake;
    private final InstantSource wallClock;
    private final BootClock clock;
    /** The time of the last completed poll, by the boot clock. Empty while this verticle is not deployed. */
    private volatile Optional<Duration> lastTick = Optional.empty();

    private @Nullable RepeatingTimer timer;

    /**
     * Creates the source of triggers for the jobs that have a schedule.
     *
     * @param outdated given a job's name, whether this node must ignore its slots, because this node is shutting down
     *     and its replacement has changed or removed the job's schedule
     */
    public ScheduleVerticle(
            LiveConfiguration live,
            Predicate<String> outdated,
            TriggerIntake intake,
            InstantSource wallClock,
            BootClock clock) {
        this.live = live;
        this.outdated = outdated;
        this.intake = intake;
        this.wallClock = wallClock;
        this.clock = clock;
    }

    @Override
    public Future<?> start() {
        SchedulePoller schedules = new SchedulePoller(live, this::send, wallClock.instant());
        timer = RepeatingTimer.of(new VertxTimers(vertx), "the schedule poll", this::untilNextSecond, () -> {
            schedules.poll(wallClock.instant());
            lastTick = Optional.of(clock.now());
        });
        timer.start();
        lastTick = Optional.of(clock.now());
        return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
        if (timer != null) {
            timer.cancel();
        }
        lastTick = Optional.empty();
        return Future.succeededFuture();
    }

    /** {@return the time since the last completed poll, or zero while this verticle is not deployed} Thread-safe. */
    public Duration timeWithoutTick() {
        // The clock is read first, so that a pause between the two reads does not count as time without a tick.
        Duration now = clock.now();
        return lastTick.filter(tick -> tick.compareTo(now) < 0).map(now::minus).orElse(Duration.ZERO);
    }

    /**
     * Returns the delay until the next poll. A single timer for the next slot could fire at the wrong time, because
     * Vert.x timers ignore changes of the wall clock.
     */
    private Duration untilNextSecond() {
        return Duration.ofMillis(1000 - wallClock.millis() % 1000);
    }

    private void send(Trigger trigger) {
        if (outdated.test(trigger.job())) {
            return;
        }
        intake.submit(new ParsedTriggers(List.of(trigger), List.of()), SchedulePoller.SOURCE)
                .onSuccess(decisions -> LOG.debug("schedule of {}: {}", trigger.job(), decisions));
    }
}
