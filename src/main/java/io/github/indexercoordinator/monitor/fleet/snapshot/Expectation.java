package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Timetable;
import java.time.Duration;
import java.time.Instant;

/**
 * Records since when a job has had its {@code schedule} or {@code expectEvery}. This lets a job that never ran become
 * overdue across restarts, and keeps a new schedule from making a job overdue at once.
 *
 * @param cadence the setting, as text
 * @param changed whether earlier runs may have taken place under a different setting
 */
public record Expectation(String cadence, Instant since, boolean changed) {
    /** The job's {@code expectEvery} or schedule as text; empty if no runs are expected. */
    static String cadenceOf(IndexerSettings job) {
        return job.policy()
                .expectEvery()
                .map(Duration::toString)
                .or(() -> Timetable.slotsOf(job).map(schedule -> schedule.expression() + " " + schedule.zone()))
                .orElse("");
    }

    boolean describes(IndexerSettings job) {
        return cadence.equals(cadenceOf(job));
    }
}
