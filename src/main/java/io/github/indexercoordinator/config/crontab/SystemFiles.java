package io.github.indexercoordinator.config.crontab;

import io.github.indexercoordinator.config.host.UntrustedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the system's settings, such as {@code etc/login.defs}, relative to its root directory. */
record SystemFiles(Path root) {
    boolean exists(String file) {
        return Files.exists(root.resolve(file));
    }

    String read(String file) throws IOException {
        return UntrustedFile.read(root.resolve(file));
    }

    /** The lines without comments and surrounding blanks. Empty if the file is missing or unreadable. */
    List<String> settings(String file) {
        try {
            return read(file)
                    .lines()
                    .map(line -> line.split("#", 2)[0].strip())
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }
}
