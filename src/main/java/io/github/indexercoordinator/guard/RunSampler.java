package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Samples the sockets of running commands. It skips processes that are older than a run, and reads the host's TCP table
 * only if a socket may have connected. A sample therefore never proves that a run has ended. Blocks. Not thread-safe.
 */
public final class RunSampler {
    /**
     * The TCP table is read at least once in this many samples, because a cached socket can change, as when a program
     * connects it twice.
     */
    static final int SAMPLES_PER_TCP_READ = 30;

    private final Path proc;
    private final TcpTable tcpTable;
    private final KnownProcesses processes;
    /** The runs' TCP sockets by inode, as {@link TcpTable#settled} last returned them. */
    private final Map<String, Optional<TcpConnection>> knownTcp = new HashMap<>();

    private int samplesSinceTcpRead;

    public RunSampler(Path proc) {
        this.proc = proc;
        tcpTable = new TcpTable(proc);
        processes = new KnownProcesses(proc);
    }

    /**
     * Reads the sockets of many runs with one search of {@code /proc}.
     *
     * @param mustBeCurrent whether a run's cached result must be confirmed by reading the TCP table. A cached result
     *     can include a connection that its peer has closed, and whose local port another program may now use.
     */
    public Map<RunProcessIds, RunSockets> sample(
            Collection<RunProcessIds> runs, BiPredicate<RunProcessIds, RunSockets> mustBeCurrent) throws IOException {
        ProcessTable table = processes.refresh();
        Map<RunProcessIds, Set<String>> inodes = new HashMap<>();
        for (RunProcessIds run : runs) {
            inodes.put(run, tcpTable.socketsOf(run.sampled(table, processes)));
        }
        Set<String> all = inodes.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        knownTcp.keySet().retainAll(all);
        Set<String> unknown = new HashSet<>(all);
        unknown.removeAll(knownTcp.keySet());
        UnixTable unix = UnixTable.read(proc, unknown);
        unknown.removeAll(unix.inodes());

        samplesSinceTcpRead++;
        if (samplesSinceTcpRead < SAMPLES_PER_TCP_READ && !mayIncludeTcp(unknown)) {
            Map<RunProcessIds, RunSockets> remembered = describe(inodes, unix);
            if (remembered.entrySet().stream().noneMatch(run -> mustBeCurrent.test(run.getKey(), run.getValue()))) {
                return remembered;
            }
        }
        knownTcp.clear();
        knownTcp.putAll(tcpTable.settled(all));
        samplesSinceTcpRead = 0;
        return describe(inodes, unix);
    }

    /**
     * Whether any of these sockets may be a TCP socket. A TCP socket is in no table before it connects, so only an
     * entry in another protocol's table rules that out.
     */
    private boolean mayIncludeTcp(Set<String> inodes) {
        return !inodes.isEmpty()
                && !SocketRow.in(proc, "udp", "udp6", "raw", "raw6", "netlink")
                        .map(SocketRow::inode)
                        .collect(Collectors.toSet())
                        .containsAll(inodes);
    }

    private Map<RunProcessIds, RunSockets> describe(Map<RunProcessIds, Set<String>> inodes, UnixTable unix) {
        Map<RunProcessIds, RunSockets> sockets = new HashMap<>();
        inodes.forEach((run, own) -> {
            Set<TcpConnection> connections = own.stream()
                    .flatMap(inode -> knownTcp.getOrDefault(inode, Optional.empty()).stream())
                    .collect(Collectors.toSet());
            sockets.put(run, new RunSockets(connections, unix.possiblePeersOf(own)));
        });
        return sockets;
    }
}
