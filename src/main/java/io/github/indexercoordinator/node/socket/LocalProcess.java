package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.guard.ProcessTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A process on this host.
 *
 * @param start the start time in clock ticks since boot, which distinguishes it from a later process with the same id
 * @param user the process's owner
 * @param name the name that the process has chosen, at most 15 characters
 */
record LocalProcess(long pid, long start, String user, String name) {
    private static final Path PROC = Path.of("/proc");

    /** Returns the live process with this id, if it exists and is visible to the node. */
    static Optional<LocalProcess> of(long pid) {
        Path folder = PROC.resolve(Long.toString(pid));
        try {
            String user = Files.getOwner(folder).getName();
            String name =
                    new String(Files.readAllBytes(folder.resolve("comm")), StandardCharsets.UTF_8).stripTrailing();
            return new ProcessTable(PROC).startOf(pid).map(start -> new LocalProcess(pid, start, user, name));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
