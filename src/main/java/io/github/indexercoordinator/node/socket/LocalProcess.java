package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.guard.ProcessTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A process of this host.
 *
 * @param start when it began, in ticks since boot: a later process of the same number has another
 * @param user who owns it
 * @param name at most 15 characters, as the process has chosen it
 */
record LocalProcess(long pid, long start, String user, String name) {
    private static final Path PROC = Path.of("/proc");

    /** The living process of this number, if there is one that we may see. */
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
