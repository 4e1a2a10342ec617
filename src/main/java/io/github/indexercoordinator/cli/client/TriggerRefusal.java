package io.github.indexercoordinator.cli.client;

import io.github.indexercoordinator.event.SkipReason;
import io.github.indexercoordinator.trigger.TriggerDecisions;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;

/** A node's HTTP response that gives the reason why the node has not confirmed a trigger. */
public final class TriggerRefusal extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient JsonObject error;

    /**
     * Creates the exception from a node's response.
     *
     * @param error the problem details, with a {@code reason}
     */
    public TriggerRefusal(String message, JsonObject error) {
        super(message);
        this.error = error;
    }

    public boolean is(SkipReason reason) {
        return reason.label().equals(error.getValue("reason"));
    }

    /** How much longer the trigger waits on that node for a lock store; empty if it does not wait. */
    public Optional<Duration> remainingWait() {
        return TriggerDecisions.remainingWait(error);
    }
}
