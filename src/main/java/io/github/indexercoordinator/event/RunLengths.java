package io.github.indexercoordinator.event;

import io.github.indexercoordinator.event.CoordinatorEvent.Released;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * How long an indexer's runs take.
 *
 * @param usual the median of those that succeeded; empty when none has
 * @param tooLong after this long somebody should look whether a run hangs; empty: never
 */
public record RunLengths(Optional<Duration> usual, Optional<Duration> tooLong) {
    /** Anybody may write to the history. */
    private static final Duration LONGEST = Duration.ofDays(365);

    /**
     * Those of past runs. How long failed ones took tells nothing: where no run has succeeded, one may take half of what it is allowed to.
     *
     * @param released events of their ends
     * @param timeout after which a run is ended; zero: never
     */
    public static RunLengths of(Collection<JsonObject> released, Duration timeout) {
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
        return ofDurations(lengths, timeout);
    }

    /** The same from the durations of successful runs. */
    public static RunLengths ofDurations(List<Duration> durations, Duration timeout) {
        List<Duration> lengths = durations.stream().sorted().toList();
        Optional<Duration> usual = lengths.isEmpty() ? Optional.empty() : Optional.of(lengths.get(lengths.size() / 2));
        Optional<Duration> allowed = Optional.of(timeout.dividedBy(2)).filter(half -> !half.isZero());
        return new RunLengths(
                usual,
                usual.map(length -> length.multipliedBy(2).plusMinutes(1)).or(() -> allowed));
    }
}
