package io.github.indexercoordinator.store.link;

import io.vertx.core.Future;

/** Confirms that a server that calls itself a primary has not been replaced. Used on the context of one connection. */
interface PrimaryWitness {
    /** For a topology in which no third party can be asked. */
    PrimaryWitness NONE = session -> Future.succeededFuture();

    /** Succeeds if no other server had been promoted in place of the session's server when this method was called. */
    Future<Void> confirm(RedisSession session);

    /** Starts to collect what a later confirmation may need. Called before each new connection. */
    default void prepare() {}

    /** Closes the witness's own connections. Never fails. */
    default Future<Void> close() {
        return Future.succeededFuture();
    }
}
