package io.github.indexercoordinator.magento.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Ends a job's wait in the {@link RebuildOrder} if the other job never starts, or if its runs keep following each
 * other. It lasts from poll to poll. Thread-safe.
 */
public final class RebuildWaits {
    /** An ordinary wait has up to four: an earlier run, two minutes until the next run starts, and that run. */
    private static final int MAX_CAUSES = 5;

    private final Map<String, Set<String>> causesByJob = new HashMap<>();

    /**
     * Counts a cause of the job's wait. Returns false if it would be one too many.
     *
     * @param cause identifies a run, or a minute in which an expected run has not started
     */
    synchronized boolean tryToExtend(String job, String cause) {
        Set<String> causes = causesByJob.computeIfAbsent(job, first -> new HashSet<>());
        if (causes.size() < MAX_CAUSES) {
            causes.add(cause);
        }
        return causes.contains(cause);
    }

    synchronized void end(String job) {
        causesByJob.remove(job);
    }
}
