package io.github.indexercoordinator.trigger;

import io.github.indexercoordinator.config.PrintableText;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Why a trigger message, or a part of it, was rejected.
 *
 * @param job the job's name, if it is configured
 * @param id the trigger's id, if it is well-formed
 * @param errorText builds the error on demand, because finding a similar job name is expensive
 * @param unknownJob the name that is not configured, shortened
 */
public record TriggerRejection(
        Cause cause,
        Optional<String> job,
        Optional<String> id,
        Supplier<String> errorText,
        Optional<String> unknownJob) {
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

    public TriggerRejection(Cause cause, Optional<String> job, Optional<String> id, Supplier<String> errorText) {
        this(cause, job, id, errorText, Optional.empty());
    }

    static TriggerRejection ofUnknownJob(String name, Optional<String> id, Supplier<String> errorText) {
        return new TriggerRejection(
                Cause.UNKNOWN_INDEXER, Optional.empty(), id, errorText, Optional.of(PrintableText.excerpt(name)));
    }

    static TriggerRejection of(Cause cause, String error) {
        return new TriggerRejection(cause, Optional.empty(), Optional.empty(), () -> error);
    }

    /** The message for the sender. Quoted input is shortened and escaped. */
    public String error() {
        return errorText.get();
    }
}
