package io.github.indexercoordinator.magento.plan;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Limits a job's wait in the {@link RebuildOrder}, in case the other job never starts or runs repeatedly. Keep one
 * instance across polls. Thread-safe.
 */
public final class RebuildWaits {
    /**
     * One more than an ordinary wait needs. Such a wait has up to four causes: a run in progress, each of the two
     * minutes until the next run starts, and that next run.
     */
    private static final int MAX_CAUSES = 5;

    private final Map<String, Set<String>> causesByJob = new HashMap<>();

    /**
     * Records a cause of the job's wait. Returns false if the cause is new and the limit is reached, in which case the
     * job must not wait for it.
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
