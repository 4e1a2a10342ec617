package io.github.indexercoordinator.magento.watch;

import io.github.indexercoordinator.event.TriggerOrigin;
import io.github.indexercoordinator.lock.Ledger;
import io.github.indexercoordinator.lock.RunInfo;
import io.github.indexercoordinator.lock.RunStats;
import io.github.indexercoordinator.magento.plan.IndexerState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Map;

/**
 * Decides whether other runs have completed the work of a failed rebuild. Any job of a group rebuilds its invalid
 * indexes, so the job that failed may never be needed again, and its problem would stay open.
 */
final class FailureReview {
    /** Part of the error line that {@code RebuildPurges.php} prints. */
    private static final String PURGE_ERROR = ": purge: error: ";
    /** Within this time, a scheduled run of {@code index_cron} has taken over the tags of a failed purge. */
    private static final Duration HANDOVER = Duration.ofMinutes(2);

    private FailureReview() {}

    /** Whether a run has failed in its purge, which {@code index_cron} has completed since. */
    static boolean isPurged(RunInfo failed, Ledger indexCron) {
        return failed.outcome().failedOrTimedOut()
                && failed.failures().error().text().contains(PURGE_ERROR)
                && indexCron.last().info().failures().times() == 0
                && RunStats.of(indexCron).succeededAtMillis() > failed.endedAtMillis() + HANDOVER.toMillis();
    }

    /**
     * Whether later runs have completed the rebuilds of a failed run.
     *
     * @param builds the indexes that the job's own command builds
     * @param related the states of the indexes that the job's locks cover
     */
    static boolean isRepaired(RunInfo failed, Collection<String> builds, Map<String, IndexerState> related) {
        // Magento stores whole seconds.
        Instant started = Instant.ofEpochMilli(failed.startedAtMillis()).truncatedTo(ChronoUnit.SECONDS);
        Instant ended = Instant.ofEpochMilli(failed.endedAtMillis());
        boolean ownWorkDone = failed.origin() == TriggerOrigin.REINDEX_REQUIRED
                || builds.stream()
                        .noneMatch(id -> changedAt(related.getOrDefault(id, IndexerState.UNKNOWN))
                                .isBefore(started));
        return failed.outcome().failedOrTimedOut()
                && ownWorkDone
                && related.values().stream().noneMatch(state -> state.invalid() || state.blocksUpdates())
                && related.values().stream().anyMatch(state -> changedAt(state).isAfter(ended));
    }

    private static Instant changedAt(IndexerState state) {
        return state.changedAt().orElse(Instant.EPOCH);
    }
}
