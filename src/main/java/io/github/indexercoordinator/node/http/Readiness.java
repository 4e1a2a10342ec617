package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.indexer.NodePhase;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports whether the node can do its work. The methods may be called from any thread, and use cached state, so they
 * never block.
 */
public interface Readiness {
    /**
     * The reasons why the node cannot work, worded for the operator, such as a store that does not respond or an
     * unconfirmed subscription.
     */
    List<String> reasons();

    /**
     * The faults that call for a restart, such as an event loop that has ended. They are among the {@link #reasons}.
     */
    List<String> whyNotLive();

    /** Whether the node is running or shutting down. */
    NodePhase phase();

    /** Returns the {@link #reasons}, plus the shutdown if one is in progress. The node is ready if there are none. */
    default List<String> whyNotReady() {
        List<String> reasons = new ArrayList<>(reasons());
        if (phase() != NodePhase.RUNNING) {
            reasons.add("the node is stopping");
        }
        return reasons;
    }
}
