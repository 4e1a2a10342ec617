package io.github.indexercoordinator.guard;

/** A running Java handler. It cannot be killed, so {@link #stop} only asks it to stop, and sets no time limit. */
public interface HandlerProcess extends GuardedProcess {
    /** Stops waiting for the handler after {@code killGrace}: if it has not completed by then, {@link #ended} fails. */
    void abandonAfterGrace();

    /**
     * Reports the loss of the lease to the handler, and asks the handler to stop. Implies {@link #abandonAfterGrace}.
     */
    void leaseLost();
}
