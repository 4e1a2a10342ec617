package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The established TCP connections of this process's network namespace, from {@code /proc/net/tcp} and {@code tcp6}.
 * Methods block for a few milliseconds. Without {@code /proc}, no connections are found. A search by process id skips
 * processes that this user may not inspect.
 */
public record TcpTable(Path proc) {
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int STATE = 3;
    private static final String ESTABLISHED = "01";
    /** ESTABLISHED, FIN_WAIT1, FIN_WAIT2, CLOSE_WAIT, LAST_ACK, LISTEN and CLOSING. */
    private static final Set<String> SETTLED = Set.of(ESTABLISHED, "04", "05", "08", "09", "0A", "0B");

    private static final String SOCKET = "socket:[";
    private static final int WORD = 8;
    private static final int HEX = 16;

    /** The established connections of these processes. */
    Set<TcpConnection> of(Collection<Long> pids) {
        return settled(socketsOf(pids)).values().stream()
                .flatMap(Optional::stream)
                .collect(Collectors.toSet());
    }

    /** The inodes of these processes' sockets, of any kind. */
    Set<String> socketsOf(Collection<Long> pids) {
        Set<String> inodes = new HashSet<>();
        pids.forEach(pid -> addSockets(pid, inodes));
        return inodes;
    }

    /** The established connections of all processes. */
    public Set<TcpConnection> all() {
        return rows().flatMap(row -> connection(row).stream()).collect(Collectors.toSet());
    }

    /**
     * Looks up these sockets, and returns those that are established, listening or closing, by inode. The value is
     * empty unless the socket is established.
     */
    Map<String, Optional<TcpConnection>> settled(Set<String> inodes) {
        if (inodes.isEmpty()) {
            return Map.of();
        }
        return rows().filter(row -> SETTLED.contains(row.column(STATE)) && inodes.contains(row.inode()))
                .collect(Collectors.toMap(
                        SocketRow::inode, TcpTable::connection, (first, listedTwice) -> first.or(() -> listedTwice)));
    }

    private Stream<SocketRow> rows() {
        return SocketRow.in(proc, "tcp", "tcp6");
    }

    private static Optional<TcpConnection> connection(SocketRow row) {
        if (!row.column(STATE).equals(ESTABLISHED)) {
            return Optional.empty();
        }
        return Optional.of(new TcpConnection(address(row.column(LOCAL)), address(row.column(REMOTE))));
    }

    private void addSockets(long pid, Set<String> inodes) {
        Path open = proc.resolve(Long.toString(pid)).resolve("fd");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(open)) {
            files.forEach(file -> socket(file).ifPresent(inodes::add));
        } catch (IOException e) {
            // The process has exited, or belongs to another user.
        }
    }

    private static Optional<String> socket(Path file) {
        try {
            String target = Files.readSymbolicLink(file).toString();
            return target.startsWith(SOCKET)
                    ? Optional.of(target.substring(SOCKET.length(), target.length() - 1))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // The descriptor was closed meanwhile.
        }
    }

    /**
     * Parses an address such as {@code 0100007F:0CEA}: hexadecimal 32-bit words in native byte order, then the port. An
     * IPv4-mapped IPv6 address is returned as an IPv4 address.
     */
    private static InetSocketAddress address(String text) {
        int colon = text.indexOf(':');
        ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < colon; i += WORD) {
            bytes.putInt(Integer.parseUnsignedInt(text, i, i + WORD, HEX));
        }
        try {
            int port = Integer.parseInt(text.substring(colon + 1), HEX);
            return new InetSocketAddress(InetAddress.getByAddress(bytes.array()), port);
        } catch (IOException e) {
            throw new IllegalArgumentException("not an IPv4 or IPv6 address: " + text, e);
        }
    }
}
