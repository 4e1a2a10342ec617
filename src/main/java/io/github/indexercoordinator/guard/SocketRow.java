package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A line of a table in {@code /proc/net}. A busy host has thousands, so only the requested columns are extracted. */
record SocketRow(String line) {
    private static final int INODE = 9;

    /** The rows of these tables. A table is missing if the kernel lacks its protocol. */
    static Stream<SocketRow> in(Path proc, String... tables) {
        return Stream.of(tables).flatMap(table -> {
            try {
                return read(proc, table);
            } catch (IOException e) {
                return Stream.empty();
            }
        });
    }

    static Stream<SocketRow> read(Path proc, String table) throws IOException {
        return Files.readAllLines(proc.resolve("net").resolve(table), StandardCharsets.ISO_8859_1).stream()
                .map(SocketRow::new);
    }

    /** The inode of a TCP, UDP, raw or netlink socket. */
    String inode() {
        return column(INODE);
    }

    /** The column at this zero-based index; empty if the line has no such column. */
    String column(int index) {
        int start = 0;
        int end = 0;
        for (int column = 0; column <= index; column++) {
            start = end;
            while (start < line.length() && line.charAt(start) == ' ') {
                start++;
            }
            end = line.indexOf(' ', start);
            if (end < 0) {
                end = line.length();
            }
        }
        return line.substring(start, end);
    }
}
