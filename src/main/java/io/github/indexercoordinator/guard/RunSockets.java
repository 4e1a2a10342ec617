package io.github.indexercoordinator.guard;

import java.util.Set;

/**
 * What a run's processes are connected to at one moment.
 *
 * @param socketFiles {@code /proc} does not name the peer of a Unix socket. If the run has a connected one, these are
 *     all socket files of this host that have a client.
 */
public record RunSockets(Set<TcpConnection> tcp, Set<String> socketFiles) {}
