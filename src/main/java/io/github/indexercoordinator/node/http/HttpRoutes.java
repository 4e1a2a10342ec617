package io.github.indexercoordinator.node.http;

import io.vertx.ext.web.Router;

/** A group of routes of the HTTP API. */
@FunctionalInterface
public interface HttpRoutes {
    /** Adds the routes to the router. Called once, on the verticle's context. */
    void mount(Router router);

    /**
     * Ends open-ended responses, such as event streams. Called once, on the verticle's context, before the server
     * closes.
     */
    default void end() {}
}
