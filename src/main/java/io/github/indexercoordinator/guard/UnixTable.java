package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * This host's Unix sockets at one moment.
 *
 * @param inodes those of the inodes passed to {@link #read} that are Unix sockets
 * @param connected the inodes of the connected stream sockets
 * @param files the socket files that have a client
 */
record UnixTable(Set<String> inodes, Set<String> connected, Set<String> files) {
    static final UnixTable EMPTY = new UnixTable(Set.of(), Set.of(), Set.of());

    private static final int INODE = 6;
    private static final Pattern CONNECTED_STREAM = Pattern.compile("(?:\\S+ +){4}0001 03 +(\\d+) ?(.*)");

    /**
     * Reads the table. If none of the wanted inodes is a Unix socket, skips most of the parsing and returns
     * {@link #EMPTY}.
     */
    static UnixTable read(Path proc, Set<String> wanted) throws IOException {
        if (wanted.isEmpty()) {
            return EMPTY;
        }
        List<SocketRow> rows = SocketRow.read(proc, "unix").toList();
        Set<String> inodes = rows.stream()
                .map(row -> row.column(INODE))
                .filter(wanted::contains)
                .collect(Collectors.toSet());
        if (inodes.isEmpty()) {
            return EMPTY;
        }
        Set<String> connected = new HashSet<>();
        Set<String> files = new HashSet<>();
        for (SocketRow row : rows) {
            Matcher stream = CONNECTED_STREAM.matcher(row.line());
            if (stream.matches() && connected.add(stream.group(1))) {
                files.add(stream.group(2));
            }
        }
        files.remove("");
        return new UnixTable(inodes, connected, files);
    }

    /** The files to which one of these sockets may be connected. */
    Set<String> possiblePeersOf(Set<String> sockets) {
        return sockets.stream().anyMatch(connected::contains) ? files : Set.of();
    }
}
