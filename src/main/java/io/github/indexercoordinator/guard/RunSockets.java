package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a run's processes are connected to at one moment.
 *
 * @param socketFiles {@code /proc} does not name the peer of a Unix socket. If the run has a connected one, these are
 *     all socket files of this host that have a client.
 */
public record RunSockets(Set<TcpConnection> tcp, Set<String> socketFiles) {
    private static final Pattern CONNECTED_UNIX_STREAM = Pattern.compile("(?:\\S+ +){4}0001 03 +(\\d+) ?(.*)");

    /** Reads the sockets of many runs with one search of {@code /proc}. Blocks. */
    public static Map<RunProcessIds, RunSockets> ofEach(Collection<RunProcessIds> runs, Path proc) throws IOException {
        ProcessTable processes = new ProcessTable(proc);
        TcpTable table = new TcpTable(proc);
        Map<RunProcessIds, Set<String>> inodes = new HashMap<>();
        for (RunProcessIds run : runs) {
            inodes.put(run, table.socketsOf(run.alive(processes)));
        }
        Set<String> all = inodes.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        Map<String, TcpConnection> tcp = all.isEmpty() ? Map.of() : table.byInode(all);
        Map<String, String> unix = all.size() == tcp.size() ? Map.of() : unixPathsByInode(proc);
        Set<String> files =
                unix.values().stream().filter(path -> !path.isEmpty()).collect(Collectors.toSet());

        Map<RunProcessIds, RunSockets> result = new HashMap<>();
        inodes.forEach((run, own) -> result.put(
                run,
                new RunSockets(
                        own.stream().map(tcp::get).filter(Objects::nonNull).collect(Collectors.toSet()),
                        own.stream().anyMatch(unix::containsKey) ? files : Set.of())));
        return result;
    }

    private static Map<String, String> unixPathsByInode(Path proc) throws IOException {
        return Files.readAllLines(proc.resolve("net/unix"), StandardCharsets.ISO_8859_1).stream()
                .map(CONNECTED_UNIX_STREAM::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2), (first, listedTwice) -> first));
    }
}
