package io.github.indexercoordinator.store.link;

import io.github.indexercoordinator.config.host.HostName;
import io.github.indexercoordinator.guard.TcpConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares one of this node's MySQL sessions with its entry in the process list, to find out how the server identifies
 * the other clients on this host. The process list shows a client as {@code 10.0.0.7:40312}, or as {@code
 * web1.example.com:40312} if the server resolves names.
 *
 * @param listed the client address that the process list shows for our session
 * @param local the local address of our session; empty for a Unix socket
 * @param port the port in {@code mysql.uri}
 * @param serverPort the port on which the server listens
 * @param serverName the server's host name
 */
record ClientRoute(String listed, Optional<InetSocketAddress> local, int port, int serverPort, String serverName) {
    private static final String LOCALHOST = "localhost";

    /**
     * Whether the server sees the addresses and ports of this host's clients. Behind a proxy or NAT, it sees the
     * intermediary's instead. May block on a name lookup.
     *
     * @param open the TCP connections of this host
     */
    boolean isDirect(Supplier<Set<TcpConnection>> open) {
        if (local.isEmpty()) {
            // Our session uses a Unix socket, but jobs use TCP. Their route is direct only if the MySQL server runs on
            // this host and listens on the configured port.
            return listed.equals(LOCALHOST) && serverPort == port && serverName.equals(HostName.current());
        }
        InetSocketAddress own = local.get();
        return hasPort(listed, own) && isOwnHost(own.getAddress()) && !isSharedWithProxy(own, open);
    }

    /**
     * Whether the process list shows this host as our session's client. A matching port is not enough, because NAT
     * usually keeps the port.
     */
    private boolean isOwnHost(InetAddress own) {
        String host = hostOf(listed);
        if (isAddress(host)) {
            return resolve(host).anyMatch(own::equals);
        }
        // Debian's hosts file maps a server's own name to a loopback address.
        return resolve(host)
                .anyMatch(address -> address.equals(own)
                        || (address.isLoopbackAddress() && (own.isLoopbackAddress() || !host.startsWith(LOCALHOST))));
    }

    /**
     * Whether a local proxy may be using our session's address and port. The kernel can assign the same local port to
     * the proxy's own connection, because that connection has a different destination.
     */
    private boolean isSharedWithProxy(InetSocketAddress own, Supplier<Set<TcpConnection>> open) {
        return serverPort != port
                && open.get().stream()
                        .anyMatch(other ->
                                other.local().equals(own) && other.remote().getPort() == serverPort);
    }

    /** Whether a client address in the process list matches this local address. Valid only if the route is direct. */
    boolean shows(String entry, InetSocketAddress client) {
        if (!hasPort(entry, client)) {
            return false;
        }
        String host = hostOf(entry);
        return isAddress(host) ? resolve(host).anyMatch(client.getAddress()::equals) : host.equals(hostOf(listed));
    }

    private static boolean hasPort(String entry, InetSocketAddress client) {
        return entry.endsWith(":" + client.getPort());
    }

    private static String hostOf(String entry) {
        int colon = entry.lastIndexOf(':');
        return colon < 0 ? entry : entry.substring(0, colon);
    }

    private static boolean isAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    /** The addresses of a host. Empty if the name is unknown. */
    static Stream<InetAddress> resolve(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }
}
