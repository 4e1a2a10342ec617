package io.github.indexercoordinator.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A FUSE mount that hangs like an unreachable network mount until {@link #recover} is called. Skips the test if FUSE is
 * unavailable.
 */
public final class HungMount implements AutoCloseable {
    private final Path directory;
    private final Process server;

    public HungMount(Path directory) throws IOException {
        this.directory = Files.createDirectory(directory);
        server = new ProcessBuilder("perl", "src/test/resources/hung-mount.pl", directory.toString())
                .redirectErrorStream(true)
                .start();
        String status = server.inputReader().readLine();
        assumeTrue("mounted".equals(status), "FUSE cannot be mounted here: " + status);
    }

    public Path directory() {
        return directory;
    }

    /** Makes the mount behave as an empty directory, for the pending requests and all later ones. */
    public void recover() throws IOException {
        server.outputWriter().append('\n').flush();
    }

    @Override
    public void close() throws IOException {
        server.outputWriter().close();
        server.onExit().join();
    }
}
