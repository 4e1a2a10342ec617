package io.github.indexercoordinator.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Remembers when each process started, so that samples open no file of a process that is older than a run. */
final class KnownProcesses {
    private final Path proc;
    private final Map<Long, Known> byPid = new HashMap<>();

    /** A process that reuses an id gets a new directory in {@code /proc}, with its own inode number and time. */
    private record Directory(Object inode, FileTime time) {}

    private record Known(Directory directory, long startTicks, long session) {}

    KnownProcesses(Path proc) {
        this.proc = proc;
    }

    /** Lists the processes, learns about the new ones, and forgets those that have exited. */
    ProcessTable refresh() throws IOException {
        ProcessTable table = new ProcessTable(proc);
        Set<Long> pids = table.pids();
        byPid.keySet().retainAll(pids);
        for (long pid : pids) {
            // Read first, so that a new process's directory is never paired with the start of its predecessor.
            Optional<Directory> directory = directoryOf(pid);
            Known known = byPid.get(pid);
            if (known == null || !directory.equals(Optional.of(known.directory()))) {
                byPid.remove(pid);
                directory.ifPresent(current -> learn(pid, current, table));
            }
        }
        return table;
    }

    private void learn(long pid, Directory directory, ProcessTable table) {
        table.startOf(pid).ifPresent(start -> byPid.put(pid, new Known(directory, start, table.session(pid))));
    }

    private Optional<Directory> directoryOf(long pid) {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(proc.resolve(Long.toString(pid)), BasicFileAttributes.class);
            return Optional.ofNullable(attributes.fileKey())
                    .map(inode -> new Directory(inode, attributes.lastModifiedTime()));
        } catch (IOException e) {
            return Optional.empty(); // It has exited, or is hidden.
        }
    }

    /**
     * Whether the process is known to be older than a run and outside its sessions. It then cannot have inherited the
     * run's mark, and no process can enter an existing session.
     */
    boolean isUnrelated(long pid, long runStartTicks, Set<Long> sessions) {
        Known known = byPid.get(pid);
        return known != null && known.startTicks() < runStartTicks && !sessions.contains(known.session());
    }
}
