/**
 * The HTTP API and the dashboard. Start with {@link HttpVerticle}, which listens and checks every request. Each
 * implementation of {@link HttpRoutes} either serves a group of paths, as {@link TriggerRoutes} does, or adds a check.
 */
@NullMarked
package io.github.indexercoordinator.node.http;

import org.jspecify.annotations.NullMarked;
