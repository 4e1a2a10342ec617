package io.github.indexercoordinator.config;

/** What happens to a trigger that arrives while its job is running. */
public enum WhenBusy {
    /** The trigger is skipped. */
    SKIP,
    /** One more run follows the current one, however many triggers arrive. */
    QUEUE
}
