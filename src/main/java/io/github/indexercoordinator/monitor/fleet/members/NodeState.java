package io.github.indexercoordinator.monitor.fleet.members;

import java.util.Locale;
import java.util.stream.Stream;

/** Whether a node can take work, as its heartbeat reports it. */
public enum NodeState {
    /** The heartbeat is unreadable, or has no state that this version knows. */
    UNKNOWN,
    /** The node fails its readiness check, for example because a required lock store is down. */
    UNREADY,
    READY,
    /** The node is ready, but has reached {@code maxRuns}. */
    FULL,
    /** The node is shutting down and starts no more runs. */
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
