package io.github.indexercoordinator.node.takeover;

import io.github.indexercoordinator.guard.RunSockets;
import io.github.indexercoordinator.guard.TcpConnection;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes a run whose work may continue after its processes have exited. The methods return the reason, worded for
 * the log.
 */
final class RemoteWork {
    private static final Pattern PROGRAMS = Pattern.compile("\\b(ssh|docker|podman|kubectl)\\b");

    /**
     * The ports of mail, DNS, HTTP, Varnish, AMQP, Redis, search and Memcached. Any other port may belong to a
     * database.
     */
    private static final Set<Integer> OTHER_SERVICES =
            Set.of(25, 465, 587, 53, 80, 443, 8080, 8443, 6081, 5671, 5672, 6379, 6380, 26379, 9200, 11211);

    private static final Pattern OTHER_SOCKET_FILES = Pattern.compile(
            "(/var)?/run/(systemd|dbus|nscd|user/\\d+/(bus|systemd)|containerd|indexer-coordinator).*|/var/lib/sss/.*"
                    + "|@.*/bus/.*|(private|public)/.*|.*/(redis|valkey|php)[^/]*");

    private RemoteWork() {}

    static Optional<String> inCommand(List<String> words) {
        return PROGRAMS.matcher(String.join(" ", words))
                .results()
                .findFirst()
                .map(program -> "its command names " + program.group());
    }

    /** Finds a connection that may lead to a database which the node cannot inspect. */
    static Optional<String> inSockets(RunSockets sockets, Predicate<InetSocketAddress> isLockStore) {
        Set<InetSocketAddress> own =
                sockets.tcp().stream().map(TcpConnection::local).collect(Collectors.toSet());
        return sockets.tcp().stream()
                .map(TcpConnection::remote)
                .filter(peer ->
                        !OTHER_SERVICES.contains(peer.getPort()) && !own.contains(peer) && !isLockStore.test(peer))
                .findFirst()
                .map(peer -> peer.getHostString() + ":" + peer.getPort())
                .or(() -> sockets.socketFiles().stream().allMatch(OTHER_SOCKET_FILES.asMatchPredicate())
                        ? Optional.empty()
                        : Optional.of("a Unix socket"))
                .map(peer ->
                        "the job was connected to " + peer + ", which may be a database that this node cannot inspect");
    }
}
