package io.github.indexercoordinator.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads files that another user may have made: as root one would otherwise wait for ever for a pipe in a file's place. */
public final class StrangersFile {
    private StrangersFile() {}

    /** Its text; throws as {@link #bytes}. */
    public static String read(Path file) throws IOException {
        return new String(bytes(file), StandardCharsets.UTF_8);
    }

    /**
     * What is in it.
     *
     * @throws IOException if it cannot be read, is not a regular file, or too large for one; names it
     */
    public static byte[] bytes(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            if (size > Limits.FILE_BYTES) {
                throw new IOException(file + " is larger than 4 MiB");
            }
            // No more than it has: a link to the kernel's log leads to an ordinary file of no length, and one would
            // wait for its next line.
            return in.readNBytes((int) size);
        }
    }
}
