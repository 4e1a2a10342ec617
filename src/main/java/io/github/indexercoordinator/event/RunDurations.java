package io.github.indexercoordinator.event;

import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * How long a job's runs take.
 *
 * @param median of the successful runs; empty if there are none
 * @param hungAfter the duration after which a run is reported as hung; empty if it never is
 */
public record RunDurations(Optional<Duration> median, Optional<Duration> hungAfter) {
    /** Longer durations are ignored, because any Redis client can write false ones to the history. */
    private static final Duration LONGEST = Duration.ofDays(365);

    private static final Duration SHORTEST_AUTOMATIC_LIMIT = Duration.ofMinutes(15);

    /** Computes the durations from the {@code released} events of a job's past runs. Only successful runs count. */
    public static RunDurations of(Collection<JsonObject> released, IndexerSettings job) {
        List<Released> successes = released.stream()
                .flatMap(event -> EventReader.read(event, Released.class).stream())
                .filter(Released::succeeded)
                .toList();
        // An exec may run any command, so its duration counts only for a job that has no runs of its own.
        RunKind measured =
                successes.stream().anyMatch(end -> end.run().kind() == RunKind.JOB) ? RunKind.JOB : RunKind.EXEC;
        List<Duration> lengths = successes.stream()
                .filter(end -> end.run().kind() == measured)
                .map(Released::duration)
                .filter(length -> length.compareTo(LONGEST) < 0)
                .toList();
        return ofDurations(lengths, job);
    }

    /** Computes {@code median} and {@code hungAfter} from the durations of a job's successful runs. */
    public static RunDurations ofDurations(List<Duration> durations, IndexerSettings job) {
        List<Duration> lengths = durations.stream().sorted().toList();
        Optional<Duration> usual = lengths.isEmpty() ? Optional.empty() : Optional.of(lengths.get(lengths.size() / 2));
        Duration limit = job.policy().hungAfter().orElseGet(() -> automaticLimit(lengths, job.timeout()));
        return new RunDurations(usual, Optional.of(limit).filter(set -> !set.isZero()));
    }

    /**
     * Returns the default for {@code hungAfter}: twice the longest successful run but at least 15 minutes, or half the
     * timeout if no run has succeeded. For a job without a timeout it is zero (never), because that job may run for any
     * length of time.
     */
    private static Duration automaticLimit(List<Duration> successes, Duration timeout) {
        if (timeout.isZero() || successes.isEmpty()) {
            return timeout.dividedBy(2);
        }
        return Collections.max(List.of(Collections.max(successes).multipliedBy(2), SHORTEST_AUTOMATIC_LIMIT));
    }
}
