package io.github.indexercoordinator.guard;

import java.util.Set;

/**
 * The connections of a run's processes at one moment.
 *
 * @param socketFiles the Unix socket files to which the run may be connected. {@code /proc} does not name the peer of a
 *     Unix socket, so if the run has a connected one, this lists all socket files of the host that have a client.
 */
public record RunSockets(Set<TcpConnection> tcp, Set<String> socketFiles) {}
