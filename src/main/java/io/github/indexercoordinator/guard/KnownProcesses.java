package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Caches the start time of each process, so that {@link RunSampler} need not open the files of processes that are older
 * than a run.
 */
final class KnownProcesses {
    private final Path proc;
    private final Map<Long, Known> byPid = new HashMap<>();
    /** The processes that were alive and readable at the last refresh. */
    private final List<Known> live = new ArrayList<>();

    private record Known(long pid, long startTicks, long session, Path directory, Object inode, FileTime created) {
        /** A process that reuses an id gets a new directory in {@code /proc}, with its own inode number and time. */
        boolean stillOwnsItsId() {
            try {
                BasicFileAttributes current = Files.readAttributes(directory, BasicFileAttributes.class);
                return inode.equals(current.fileKey()) && created.equals(current.lastModifiedTime());
            } catch (IOException e) {
                return false;
            }
        }
    }

    KnownProcesses(Path proc) {
        this.proc = proc;
    }

    /** Lists the processes, adds the new ones to the cache, and removes those that have exited. */
    ProcessTable refresh() throws IOException {
        ProcessTable table = new ProcessTable(proc);
        Set<Long> pids = table.pids();
        live.clear();
        for (Long pid : pids) {
            Known known = byPid.get(pid);
            if (known != null && known.stillOwnsItsId()) {
                live.add(known);
            } else {
                learn(pid, table);
            }
        }
        if (byPid.size() > live.size()) {
            byPid.keySet().retainAll(pids);
        }
        return table;
    }

    private void learn(long pid, ProcessTable table) {
        byPid.remove(pid);
        Path directory = proc.resolve(Long.toString(pid));
        try {
            // Read the attributes before the start time. If the id is reused in between, the new process's directory is
            // then never paired with the old process's start time.
            BasicFileAttributes attributes = Files.readAttributes(directory, BasicFileAttributes.class);
            table.startOf(pid).ifPresent(start -> {
                Known known = new Known(
                        pid, start, table.session(pid), directory, attributes.fileKey(), attributes.lastModifiedTime());
                byPid.put(pid, known);
                live.add(known);
            });
        } catch (IOException e) {
            // The process has exited, or is hidden.
        }
    }

    /**
     * The processes that may belong to a run: those that are not older than the run, and those in one of the given
     * sessions. An older process cannot have inherited the run's environment, and cannot join an existing session
     * later.
     */
    List<Long> candidates(long runStartTicks, Set<Long> sessions) {
        long[] sorted = sessions.stream().mapToLong(Long::longValue).sorted().toArray();
        List<Long> candidates = new ArrayList<>();
        for (Known known : live) {
            if (known.startTicks() >= runStartTicks || Arrays.binarySearch(sorted, known.session()) >= 0) {
                candidates.add(known.pid());
            }
        }
        return candidates;
    }
}
