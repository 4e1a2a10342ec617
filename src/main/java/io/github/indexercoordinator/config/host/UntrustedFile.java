package io.github.indexercoordinator.config.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads files that another user controls, and may have replaced by a pipe or a huge file. */
public final class UntrustedFile {
    public static final int MAX_BYTES = 4 << 20;

    private UntrustedFile() {}

    /** Reads UTF-8 text, within the limits of {@link #bytes}. */
    public static String read(Path file) throws IOException {
        return new String(bytes(file), StandardCharsets.UTF_8);
    }

    /**
     * Reads the whole file.
     *
     * @throws IOException if it cannot be read, is not a regular file, or is too large
     */
    public static byte[] bytes(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            long size = Files.size(file);
            if (size > MAX_BYTES) {
                throw new IOException(file + " is larger than 4 MiB");
            }
            // Reads only the reported size. /proc/kmsg is a regular file of size 0, and reading more from it would
            // block.
            return in.readNBytes((int) size);
        }
    }
}
