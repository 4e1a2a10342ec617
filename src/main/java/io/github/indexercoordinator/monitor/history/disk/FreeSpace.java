package io.github.indexercoordinator.monitor.history.disk;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** Keeps a node from filling its disk. Tests replace it to simulate a slow or full disk. */
@FunctionalInterface
public interface FreeSpace {
    /** Leaves 5% of the file system free, but at least 16 MB and at most 1 GB. */
    FreeSpace OF_FILE_SYSTEM = (directory, bytes) -> {
        File file = directory.toFile();
        long size = file.getTotalSpace();
        long reserve = Math.max(16_000_000, Math.min(1_000_000_000, size / 20));
        // Some file systems report no size.
        if (size > 0 && file.getUsableSpace() - bytes < reserve) {
            throw new IOException("less than " + reserve / 1_000_000 + " MB are free in " + directory);
        }
    };

    /** Throws if this many bytes must not be written to the directory. */
    void require(Path directory, long bytes) throws IOException;
}
