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
 * Two FIFOs in a directory that only we can enter, when the command keeps our own standard streams. The guard removes them as
 * soon as it has them open.
 */
final class FifoChannel implements AutoCloseable {
    private static final long PATIENCE_S = 10;
    private static final Logger log = LoggerFactory.getLogger(FifoChannel.class);

    private final Path directory;
    // Reader and writer at once: opening a FIFO so waits for nobody, and lets the next open wait for nobody.
    private final List<RandomAccessFile> holders;
    private final OutputStream control;
    private final InputStream words;

    private FifoChannel(Path directory) throws IOException {
        this.directory = directory;
        String controlPath = directory.resolve("control").toString();
        String wordPath = directory.resolve("word").toString();
        makeFifos(controlPath, wordPath);
        this.holders = List.of(new RandomAccessFile(controlPath, "rw"), new RandomAccessFile(wordPath, "rw"));
        this.control = new FileOutputStream(controlPath);
        this.words = new FileInputStream(wordPath);
    }

    /** @throws IOException if they could not be made; nothing is left behind */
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

    /** The JVM ignores TMPDIR. An explicit java.io.tmpdir takes precedence over it. */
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

    /** Towards the guard. */
    OutputStream control() {
        return control;
    }

    /** From the guard; ends when the guard is gone. */
    InputStream words() {
        return words;
    }

    /** The guard has opened its ends, or is gone. A repeated call is harmless. */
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
                words) {
            close();
        } catch (IOException e) {
            log.debug("cannot close a FIFO: {}", e.getMessage());
        }
    }

    private static void makeFifos(String... paths) throws IOException {
        try {
            Process mkfifo = new ProcessBuilder(GuardTools.locate("mkfifo"), "-m", "600", paths[0], paths[1]).start();
            if (!mkfifo.waitFor(PATIENCE_S, TimeUnit.SECONDS) || mkfifo.exitValue() != 0) {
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
