package io.github.indexercoordinator.monitor.fleet.members;

import java.util.Locale;
import java.util.stream.Stream;

/** Whether a node can take work, as its heartbeat reports it. */
public enum NodeState {
    /** The node's release does not report its state. */
    UNKNOWN,
    /** It lacks a required lock store or its trigger subscription, or it is not live. */
    UNREADY,
    READY,
    /** It is ready, but has reached {@code maxRuns}. */
    FULL,
    /** It is shutting down, and starts no more runs. */
    DRAINING;

    boolean isReady() {
        return this == READY || this == FULL;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static NodeState ofLabel(String label) {
        return Stream.of(values())
                .filter(state -> state.label().equals(label))
                .findFirst()
                .orElse(UNKNOWN);
    }
}
