package io.github.indexercoordinator.monitor.fleet;

/** The precautions that a remedy names if it restarts a node. */
public final class RestartAdvice {
    /** Keeps a run with {@code onInterrupt: fail} from being lost, and any other from being repeated. */
    public static final String DRAIN =
            "A restart interrupts runs, so wait until the node has none, or let them finish with stop.wait";

    /** Keeps the nodes of one installation from using different locks. */
    public static final String STOP_ALL = "To move an installation to a different namespace or lock store,"
            + " stop all of its nodes first, or jobs run twice (see docs/reference/operations.md)";

    private RestartAdvice() {}
}
