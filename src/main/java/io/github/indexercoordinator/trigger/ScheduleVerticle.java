package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.LiveConfiguration;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's {@link SchedulePoller} once a second. */
public final class ScheduleVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleVerticle.class);

    private final LiveConfiguration live;
    private final Predicate<String> outdated;
    private final TriggerIntake intake;
    private final InstantSource wallClock;

    /**
     * A source of triggers for the jobs that have a schedule.
     *
     * @param outdated whether the slots of a job are skipped, because a newer node has changed or removed its schedule
     */
    public ScheduleVerticle(
            LiveConfiguration live, Predicate<String> outdated, TriggerIntake intake, InstantSource wallClock) {
        this.live = live;
        this.outdated = outdated;
        this.intake = intake;
        this.wallClock = wallClock;
    }

    @Override
    public Future<?> start() {
        pollAtNextSecond(new SchedulePoller(live, this::send, wallClock.instant()));
        return Future.succeededFuture();
    }

    /** A timer for the next slot would not do: the wall clock may be set meanwhile, and Vert.x timers ignore it. */
    private void pollAtNextSecond(SchedulePoller schedules) {
        vertx.setTimer(1000 - wallClock.millis() % 1000, second -> {
            schedules.poll(wallClock.instant());
            pollAtNextSecond(schedules);
        });
    }

    private void send(Trigger trigger) {
        if (outdated.test(trigger.job())) {
            return;
        }
        intake.submit(new ParsedTriggers(List.of(trigger), List.of()), SchedulePoller.SOURCE)
                .onSuccess(decisions -> LOG.debug("schedule of {}: {}", trigger.job(), decisions));
    }
}
