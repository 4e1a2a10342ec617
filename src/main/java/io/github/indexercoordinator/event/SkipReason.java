package io.github.indexercoordinator.event;

import java.util.Locale;

/** Why a trigger was neither run nor queued on this node. */
public enum SkipReason {
    /**
     * The job is already running and needs no further run for this trigger, or an external client holds the lock and
     * the job does not queue triggers.
     */
    HELD,
    /**
     * A run has already taken place for the trigger's id, or a trigger without an id arrived within
     * {@code minInterval}.
     */
    DUPLICATE,
    /** The job is paused. */
    PAUSED,
    /** The node is stopping. */
    DRAINING,
    /** Not enough lock stores responded. The job may still run, because a write may have succeeded without a reply. */
    UNAVAILABLE,
    /**
     * The trigger's run was interrupted and is not repeated, because its node died too many times or because the run
     * may start only once ({@code onInterrupt: fail}, {@code exec --slot}).
     */
    GIVEN_UP,
    /** This node is outside the job's {@code nodes} or lacks its handler, and the trigger was not stored. */
    NOT_ELIGIBLE,
    /** The job has {@code enabled: false}. */
    DISABLED;

    /**
     * Whether skipping was the intended result. If it was not, the trigger may be lost unless another node accepts it.
     */
    public boolean deliberate() {
        return switch (this) {
            case HELD, DUPLICATE, PAUSED, DISABLED -> true;
            case DRAINING, UNAVAILABLE, GIVEN_UP, NOT_ELIGIBLE -> false;
        };
    }

    /** The name in events. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
