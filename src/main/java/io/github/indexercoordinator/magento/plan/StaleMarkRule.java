package io.github.indexercoordinator.magento.plan;

import io.github.indexercoordinator.lock.RunInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether a {@code working} mark is left over from an earlier run. That run's processes must have exited, since
 * the current run holds the lock. The mark's age proves nothing: a process that takes no lock may work for hours.
 *
 * @param repeats whether the current run repeats a run that was killed or interrupted
 * @param before the previous run
 */
public record StaleMarkRule(boolean repeats, RunInfo before) {
    /** Allows for clock skew between the store and the host that set the mark, and for the mark's whole seconds. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    public boolean isStale(IndexerState state) {
        return state.working() && (repeats || mayHaveLeft(state));
    }

    /**
     * Whether the previous run may have left the mark. A run that Magento refused because of a mark did not set that
     * mark.
     */
    private boolean mayHaveLeft(IndexerState state) {
        return before.startedAtMillis() > 0
                && !before.outcome().succeeded()
                && !Verdict.MAGENTO_LOCKED.detail().equals(Optional.of(before.detail()))
                && state.changedAt().filter(this::isDuringPreviousRun).isPresent();
    }

    private boolean isDuringPreviousRun(Instant at) {
        Instant earliest = Instant.ofEpochMilli(before.startedAtMillis()).minus(MARGIN);
        boolean ended = before.endedAtMillis() > 0;
        return !at.isBefore(earliest)
                && !(ended
                        && at.isAfter(
                                Instant.ofEpochMilli(before.endedAtMillis()).plus(MARGIN)));
    }
}
