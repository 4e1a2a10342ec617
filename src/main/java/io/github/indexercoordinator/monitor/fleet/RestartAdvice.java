package io.github.indexercoordinator.monitor.fleet;

/** The precautions to include in a remedy that restarts a node. */
public final class RestartAdvice {
    /**
     * Advice that keeps a run with {@code onInterrupt: fail} from being lost, and any other run from being repeated.
     */
    public static final String DRAIN =
            "A restart interrupts the runs that outlast stop.wait, so wait until the node has no long run";

    /** Advice that keeps the nodes of one installation from using different locks. */
    public static final String STOP_ALL = "To move an installation to a different namespace or lock store,"
            + " stop all of its nodes first, or jobs run twice (see docs/reference/operations.md)";

    private RestartAdvice() {}
}
