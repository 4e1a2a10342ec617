package io.github.indexercoordinator.monitor.fleet.snapshot;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.Timetable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Records since when a job has had its {@code schedule} or {@code expectEvery}. This lets a job that never ran become
 * overdue across restarts, and keeps a new schedule from making a job overdue at once.
 *
 * @param cadence the setting, as text
 * @param changed whether earlier runs took place under a different setting
 */
public record Expectation(String cadence, Instant since, boolean changed) {
    /** Empty if no runs are expected. */
    static String cadenceOf(IndexerSettings job) {
        return job.policy()
                .expectEvery()
                .map(Duration::toString)
                .or(() -> slotsOf(job).map(schedule -> schedule.expression() + " " + schedule.zone()))
                .orElse("");
    }

    /** The times at which runs are expected, unless the job has {@code expectEvery}. */
    static Optional<Timetable> slotsOf(IndexerSettings job) {
        return Timetable.expectedOf(job).or(() -> Timetable.of(job));
    }

    boolean describes(IndexerSettings job) {
        return cadence.equals(cadenceOf(job));
    }
}
