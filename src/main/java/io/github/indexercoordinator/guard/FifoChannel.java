package io.github.indexercoordinator.guard;

import io.github.indexercoordinator.config.host.FileAccess;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two FIFOs that connect this process to a guard when the guard's standard streams are reserved for the command.
 * They are in a directory that only this user can enter. The guard deletes them as soon as it has opened them.
 */
final class FifoChannel implements AutoCloseable {
    private static final long MKFIFO_TIMEOUT_SECONDS = 10;
    private static final Logger log = LoggerFactory.getLogger(FifoChannel.class);

    private final Path directory;
    // Each FIFO is held open for both reading and writing, so that neither this open nor a later one blocks.
    private final List<RandomAccessFile> holders;
    private final OutputStream control;
    private final InputStream status;

    private FifoChannel(Path directory) throws IOException {
        this.directory = directory;
        String controlPath = directory.resolve("control").toString();
        String statusPath = directory.resolve("word").toString();
        makeFifos(controlPath, statusPath);
        this.holders = List.of(new RandomAccessFile(controlPath, "rw"), new RandomAccessFile(statusPath, "rw"));
        this.control = new FileOutputStream(controlPath);
        this.status = new FileInputStream(statusPath);
    }

    /**
     * Creates and opens the FIFOs.
     *
     * @throws IOException if they could not be created; nothing is left behind
     */
    static FifoChannel open() throws IOException {
        return FileAccess.to("the temporary directory " + configuredDirectory())
                .call(FifoChannel::create, FifoChannel::discard);
    }

    private static FifoChannel create() throws IOException {
        Path directory = createDirectory();
        try {
            return new FifoChannel(directory);
        } catch (IOException e) {
            remove(directory);
            throw e;
        }
    }

    /**
     * The configured temporary directory. TMPDIR, which the JVM itself ignores, is used if {@code java.io.tmpdir} has
     * its default value.
     */
    private static String configuredDirectory() {
        String property = System.getProperty("java.io.tmpdir");
        String variable = System.getenv().getOrDefault("TMPDIR", "");
        return property.equals("/tmp") && !variable.isEmpty() ? variable : property;
    }

    static Path temporaryDirectory() {
        return Path.of(new File(configuredDirectory()).isDirectory() ? configuredDirectory() : "/tmp");
    }

    private static Path createDirectory() throws IOException {
        try {
            return Files.createTempDirectory(temporaryDirectory(), "indexer-guard");
        } catch (IOException e) {
            throw new IOException(
                    "cannot write to " + temporaryDirectory() + "; set TMPDIR to a writable directory", e);
        }
    }

    String directory() {
        return directory.toString();
    }

    /** The stream of control lines to the guard. */
    OutputStream control() {
        return control;
    }

    /** The stream of status lines from the guard. After {@link #close}, it ends when the guard exits. */
    InputStream status() {
        return status;
    }

    /**
     * Deletes the FIFOs and closes the handles that kept them open. The two streams stay open. Call this after the
     * guard has opened its ends or has exited. Idempotent.
     */
    @Override
    public void close() {
        for (RandomAccessFile holder : holders) {
            try {
                holder.close();
            } catch (IOException e) {
                log.debug("cannot close a FIFO: {}", e.getMessage());
            }
        }
        remove(directory);
    }

    /** Closes a channel that no guard has used. */
    void discard() {
        try (control;
                status) {
            close();
        } catch (IOException e) {
            log.debug("cannot close a FIFO: {}", e.getMessage());
        }
    }

    private static void makeFifos(String... paths) throws IOException {
        try {
            Process mkfifo = new ProcessBuilder(GuardTools.locate("mkfifo"), "-m", "600", paths[0], paths[1]).start();
            if (!mkfifo.waitFor(MKFIFO_TIMEOUT_SECONDS, TimeUnit.SECONDS) || mkfifo.exitValue() != 0) {
                throw new IOException("mkfifo cannot create " + String.join(", ", paths)
                        + "; set TMPDIR to a local directory with free space");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static void remove(Path directory) {
        for (Path path : List.of(directory.resolve("control"), directory.resolve("word"), directory)) {
            try {
                Files.deleteIfExists(path);
            } catch (IOException e) {
                log.debug("cannot delete {}: {}", path, e.getMessage());
            }
        }
    }
}
