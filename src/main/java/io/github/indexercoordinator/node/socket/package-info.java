/**
 * The local socket, through which programs on this server hold locks. Start with {@link LocalSocketVerticle},
 * which listens. {@code SocketClient} serves one client, and {@code ClientLock} keeps that client's locks.
 */
@NullMarked
package io.github.indexercoordinator.node.socket;

import org.jspecify.annotations.NullMarked;
