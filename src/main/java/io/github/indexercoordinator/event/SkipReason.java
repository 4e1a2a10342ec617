package io.github.indexercoordinator.event;

import java.util.Locale;

/** Why a trigger led to no run here. */
public enum SkipReason {
    /** The run under way covers it; or another program holds the lock, and triggers do not wait for it. */
    HELD,
    /** It has had its run. */
    DUPLICATE,
    /** Somebody has paused the indexer. */
    PAUSED,
    /** The node is stopping. */
    DRAINING,
    /** Not enough lock stores responded. */
    UNAVAILABLE,
    /** Each node that began its run has died. */
    GIVEN_UP,
    /** The job's {@code nodes} setting excludes this node, and the trigger was not stored. */
    NOT_ELIGIBLE;

    /** Whether skipping was the intended result. Otherwise the trigger is lost unless another node accepts it. */
    public boolean deliberate() {
        return this == HELD || this == DUPLICATE || this == PAUSED;
    }

    /** The name in events. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
