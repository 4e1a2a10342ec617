package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.config.Timetable;
import io.github.indexercoordinator.event.LogLine;
import io.github.indexercoordinator.trigger.SlotWatch.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends a trigger for each schedule slot that becomes due. Every node sends it with the same trigger id, so a slot
 * causes one run in the fleet, whichever nodes are up. For a slot on a whole minute, the id is the one that
 * {@code trigger --slot} uses. Not thread-safe.
 */
public final class SchedulePoller {
    /** The source of a scheduled run. */
    public static final String SOURCE = "schedule";

    private static final Logger LOG = LoggerFactory.getLogger(SchedulePoller.class);

    private final LiveConfiguration live;
    private final Consumer<Trigger> triggers;
    private Map<ScheduledJob, SlotWatch> watches = Map.of();
    private Instant lastPoll;

    private record ScheduledJob(String id, Timetable schedule) {}

    /** @param start slots up to and including this time are not triggered */
    public SchedulePoller(LiveConfiguration live, Consumer<Trigger> triggers, Instant start) {
        this.live = live;
        this.triggers = triggers;
        lastPoll = start;
    }

    /** Triggers the slots that have become due since the previous poll. */
    public void poll(Instant now) {
        updateWatches();
        lastPoll = now;
        watches.forEach((job, watch) -> watch.poll(now).ifPresent(observation -> act(job, observation)));
    }

    /**
     * Updates the watched schedules after a reload. A new or changed schedule is watched from the time of the previous
     * poll, so that no slot is lost between two configurations.
     */
    private void updateWatches() {
        Map<ScheduledJob, SlotWatch> current = new LinkedHashMap<>();
        for (IndexerSettings settings : live.jobs().values()) {
            Timetable.activeOf(settings).ifPresent(schedule -> {
                ScheduledJob job = new ScheduledJob(settings.id(), schedule);
                SlotWatch watch = watches.get(job);
                current.put(job, watch == null ? new SlotWatch(schedule, lastPoll) : watch);
            });
        }
        watches = current;
    }

    private void act(ScheduledJob job, Observation observation) {
        if (observation instanceof Observation.Due due) {
            String id = TriggerSlot.ofScheduled(due.slot(), job.schedule());
            Duration grace = job.schedule().graceAfter(due.slot());
            triggers.accept(Trigger.ofSlot(job.id(), id, new ScheduledSlot(due.slot(), grace, /* isCall= */ false)));
        } else if (observation instanceof Observation.Missed missed) {
            LogLine.at(LOG, Level.WARN)
                    .addKeyValue("indexer", job.id())
                    .addKeyValue("slot", TriggerSlot.ofScheduled(missed.first(), job.schedule()))
                    .log("this node missed a scheduled time because it was suspended or its clock jumped");
        }
    }
}
