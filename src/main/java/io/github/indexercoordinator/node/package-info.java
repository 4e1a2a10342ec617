/**
 * Assembles a node. {@code Node} constructs its parts, {@code NodeVerticle} starts and stops them, {@code EventRouter}
 * passes events between them, and {@code Reloader} applies a new configuration. Start with {@code Node}.
 */
@NullMarked
package io.github.indexercoordinator.node;

import org.jspecify.annotations.NullMarked;
