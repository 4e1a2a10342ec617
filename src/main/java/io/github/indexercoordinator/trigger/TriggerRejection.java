package io.github.indexercoordinator.trigger;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Why a trigger message, or a part of it, was rejected.
 *
 * @param job the job's name, if it is configured
 * @param id the trigger's id, if it is well-formed
 * @param errorText builds the error on demand, because finding a similar job name is expensive
 */
public record TriggerRejection(Cause cause, Optional<String> job, Optional<String> id, Supplier<String> errorText) {
    /** The kinds of rejection. Each has its own rate limit in {@link RejectionPublisher}. */
    public enum Cause {
        TOO_LARGE,
        EMPTY,
        MALFORMED,
        UNKNOWN_INDEXER,
        BAD_ID,
        /** The job changes Magento's indexes, and the shop lacks the application lock. */
        REFUSED,
        /** Too many triggers are waiting for a decision on this node. */
        OVERLOADED
    }

    static TriggerRejection of(Cause cause, String error) {
        return new TriggerRejection(cause, Optional.empty(), Optional.empty(), () -> error);
    }

    /** The message for the sender. Quoted input is shortened and escaped. */
    public String error() {
        return errorText.get();
    }
}
