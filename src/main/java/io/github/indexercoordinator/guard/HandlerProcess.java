package io.github.indexercoordinator.guard;

/** A running Java handler. It cannot be killed, so {@link #stop} only asks it to stop, and sets no time limit. */
public interface HandlerProcess extends GuardedProcess {
    /** Fails {@link #ended}, unless the handler completes within {@code killGrace}. */
    void abandonAfterGrace();

    /**
     * Reports the loss of the lease to the handler, and asks the handler to stop. Implies {@link #abandonAfterGrace}.
     */
    void leaseLost();
}
