package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Schedule;
import io.github.indexercoordinator.trigger.SlotWatch.Sight;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks for the runs that are scheduled. Every node does, under one id for each slot, the id that {@code trigger --slot} gives; so
 * the slot has one run, by whichever node is there.
 */
public final class ScheduleVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleVerticle.class);
    private static final String SOURCE = "schedule";
    private static final TriggerSlot SLOT = new TriggerSlot(Duration.ofMinutes(1));

    private final LiveConfiguration live;
    private final TriggerIntake intake;
    private final InstantSource wallClock;
    private Map<ScheduledJob, SlotWatch> watches = Map.of();
    private Instant lastPoll = Instant.EPOCH;

    private record ScheduledJob(String id, Schedule schedule) {}

    /** A source of triggers for those of the indexers that have a schedule. */
    public ScheduleVerticle(LiveConfiguration live, TriggerIntake intake, InstantSource wallClock) {
        this.live = live;
        this.intake = intake;
        this.wallClock = wallClock;
    }

    @Override
    public Future<?> start() {
        lastPoll = wallClock.instant();
        awaitNextSecond();
        return Future.succeededFuture();
    }

    /** Not the next slot: the wall clock may be set meanwhile, and Vert.x counts without it. */
    private void awaitNextSecond() {
        vertx.setTimer(1000 - wallClock.millis() % 1000, second -> look());
    }

    private void look() {
        Instant now = wallClock.instant();
        updateWatches();
        lastPoll = now;
        watches.forEach((job, watch) -> watch.look(now).ifPresent(sight -> act(job.id(), sight)));
        awaitNextSecond();
    }

    /** A new or changed schedule is watched from the previous poll, so no slot falls between two configurations. */
    private void updateWatches() {
        Map<ScheduledJob, SlotWatch> current = new LinkedHashMap<>();
        for (IndexerSettings settings : live.jobs().values()) {
            settings.schedule().ifPresent(schedule -> {
                ScheduledJob job = new ScheduledJob(settings.id(), schedule);
                SlotWatch watch = watches.get(job);
                current.put(job, watch == null ? new SlotWatch(schedule, lastPoll) : watch);
            });
        }
        watches = current;
    }

    private void act(String indexer, Sight sight) {
        if (sight instanceof Sight.Come come) {
            ask(indexer, SLOT.id(come.slot()));
        } else if (sight instanceof Sight.Missed missed) {
            LOG.atWarn()
                    .addKeyValue("indexer", indexer)
                    .addKeyValue("slot", SLOT.id(missed.first()))
                    .log("this node missed a scheduled time because it was suspended or its clock jumped");
        }
    }

    private void ask(String indexer, String id) {
        Trigger trigger = new Trigger(indexer, Optional.of(id), SOURCE).heardByAll();
        intake.take(new ParsedTriggers(List.of(trigger), List.of()), SOURCE)
                .onSuccess(decisions -> LOG.debug("schedule of {}: {}", indexer, decisions));
    }
}
