package io.github.indexercoordinator.config;

/** What happens to a run that is interrupted by a crash, a node stop or a lost lease. */
public enum OnInterrupt {
    /** A node starts the run again. */
    REPEAT,
    /** The run is not started again. */
    FAIL
}
