package io.github.indexercoordinator.guard;

import java.net.InetSocketAddress;

/**
 * An open connection of a process of this host.
 *
 * @param local the end on this host, by which the server identifies the connection
 * @param remote the server's end
 */
public record TcpConnection(InetSocketAddress local, InetSocketAddress remote) {}
