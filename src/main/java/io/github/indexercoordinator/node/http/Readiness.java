package io.github.indexercoordinator.node.http;

import io.github.indexercoordinator.indexer.NodePhase;
import java.util.ArrayList;
import java.util.List;

/** Whether the node can do its work. Asked from any thread; answers at once, from what is known. */
public interface Readiness {
    /** What is missing, for people, one reason each: a store that does not respond, a subscription not confirmed. */
    List<String> reasons();

    /** The faults that call for a restart, such as an event loop that has ended. They are among the {@link #reasons}. */
    List<String> whyNotLive();

    /** Whether the node is running or shutting down. */
    NodePhase phase();

    /** Returns the {@link #reasons}, and one more during a shutdown. The node is ready if there are none. */
    default List<String> whyNotReady() {
        List<String> reasons = new ArrayList<>(reasons());
        if (phase() != NodePhase.RUNNING) {
            reasons.add("the node is stopping");
        }
        return reasons;
    }
}
