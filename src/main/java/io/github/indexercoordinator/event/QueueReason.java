package io.github.indexercoordinator.event;

import java.util.Locale;

/** What a queued trigger waits for. */
public enum QueueReason {
    /** The end of the job's current run. */
    HELD,
    /**
     * The end of a run of another job in the same group, or the turns of jobs that have waited longer for the group.
     */
    GROUP,
    /** The end of a deployment that holds back new runs. */
    DEPLOYMENT,
    /** A node that may run the job: its name matches {@code nodes}, and it has the job's handler if one is needed. */
    NODES,
    /** A node with fewer than {@code maxRuns} runs. */
    MAX_RUNS,
    /** A node that is not stopping. */
    DRAINING,
    /**
     * The end of the time that lock holders get to restore their locks. This wait follows when a lock store has lost
     * its data, or has just reconnected.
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
            case RECOVERY -> "waiting because a lock store has restarted, reconnected or lost its data";
            case STORE -> "waiting because a node cannot use a lock store";
        };
    }
}
