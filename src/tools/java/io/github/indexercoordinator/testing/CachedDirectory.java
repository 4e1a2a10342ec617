package io.github.indexercoordinator.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A directory that is slow to build, and is therefore built once for all test JVMs. */
public final class CachedDirectory {
    private CachedDirectory() {}

    /** Fills an empty directory. */
    public interface Build {
        void into(Path directory) throws Exception;
    }

    /** Builds the directory unless an earlier build has completed. Waits while another JVM builds it. */
    public static synchronized Path get(Path location, Build build) throws Exception {
        Path directory = location.toAbsolutePath();
        Files.createDirectories(directory.getParent());
        try (FileChannel lockFile = FileChannel.open(Path.of(directory + ".lock"), CREATE, WRITE)) {
            var unused = lockFile.lock();
            if (!Files.exists(directory.resolve("built"))) {
                deleteTree(directory);
                build.into(Files.createDirectory(directory));
                Files.createFile(directory.resolve("built"));
            }
        }
        return directory;
    }

    static void deleteTree(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
