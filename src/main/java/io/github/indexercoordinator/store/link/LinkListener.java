package io.github.indexercoordinator.store.link;

/** Receives the state changes of a connection to Redis or MySQL. Called on its event loop, so it must not block. */
public interface LinkListener {
    LinkListener NONE = new LinkListener() {};

    /** The connection is ready, for the first time or after an outage. */
    default void up() {}

    /**
     * The connection was lost, or the first attempt has failed. A connection calls this once per outage, and {@link
     * LinkPair} calls it again when the cause changes.
     */
    default void down(LinkFailure cause) {}

    /** An attempt to connect has failed. Called for every attempt. */
    default void attemptFailed(LinkFailure cause) {}
}
