package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.magento.plan.IndexerState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Map;

/**
 * Decides whether other runs have completed the work of a failed rebuild. Any job of a group rebuilds its invalid
 * indexes, so the job that failed may never be needed again, and its problem would stay open.
 */
final class FailureReview {
    private FailureReview() {}

    /**
     * @param builds the indexes that the job's own command builds
     * @param related the states of the indexes that its locks cover
     */
    static boolean isRepaired(RunInfo failed, Collection<String> builds, Map<String, IndexerState> related) {
        // Magento stores whole seconds.
        Instant started = Instant.ofEpochMilli(failed.startedAtMillis()).truncatedTo(ChronoUnit.SECONDS);
        Instant ended = Instant.ofEpochMilli(failed.endedAtMillis());
        boolean ownWorkDone = failed.origin() == TriggerOrigin.REINDEX_REQUIRED
                || builds.stream()
                        .noneMatch(id -> changedAt(related.getOrDefault(id, IndexerState.UNKNOWN))
                                .isBefore(started));
        // A deferred run keeps the failures of the runs before it.
        return (failed.outcome().failedOrTimedOut() || failed.outcome().deferred())
                && ownWorkDone
                && related.values().stream().noneMatch(state -> state.invalid() || state.blocksUpdates())
                && related.values().stream().anyMatch(state -> changedAt(state).isAfter(ended));
    }

    private static Instant changedAt(IndexerState state) {
        return state.changedAt().orElse(Instant.EPOCH);
    }
}
