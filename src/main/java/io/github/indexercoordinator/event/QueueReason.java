package io.github.indexercoordinator.event;

import java.util.Locale;

/** What a queued trigger waits for. */
public enum QueueReason {
    /** The job's current run. */
    HELD,
    /** A run of another job in its group, or the jobs that have waited longer for that group. */
    GROUP,
    /** The end of a deployment that holds back new runs. */
    DEPLOYMENT,
    /** A node that the job's {@code nodes} setting allows. */
    NODES,
    /** A node with fewer than {@code maxRuns} runs. */
    MAX_RUNS,
    /** A node that is not stopping. */
    DRAINING,
    /**
     * The end of a recovery wait, which follows when a lock store has lost its data, or has become unreachable while it
     * may hold a run's lock.
     */
    RECOVERY,
    /** A lock store that the job needs, or a node that reaches both lock stores. */
    STORE;

    /** The name in events. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the text that operators see in log messages and command output. */
    public String explanation() {
        return switch (this) {
            case HELD -> "waiting for the job's lock";
            case GROUP -> "waiting for its group";
            case DEPLOYMENT -> "waiting for a deployment (exec --all)";
            case NODES -> "waiting for a node that may run it";
            case MAX_RUNS -> "waiting for a node below maxRuns";
            case DRAINING -> "waiting for a node that is not stopping";
            case RECOVERY -> "waiting because a lock store has restarted, lost its data or become unreachable";
            case STORE -> "waiting because a node cannot use a lock store";
        };
    }
}
