package io.github.indexercoordinator.node.socket;

import io.github.indexercoordinator.config.host.FileAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows a restarted node whether a client in another container is still alive. Such a client keeps a shared {@code
 * flock} on an empty file next to the socket (its <em>lifeline</em>), and the kernel drops that lock when the client
 * dies. The names are random and other users cannot list the directory, so they cannot open a client's file.
 */
record Lifelines(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(Lifelines.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    enum Liveness {
        ALIVE,
        GONE,
        UNKNOWN
    }

    /** Creates a lifeline and returns its name. */
    String create() throws IOException {
        return access().call(this::createFile);
    }

    /** Uses a short timeout, because a hung disk would block the one thread that renews all socket clients' leases. */
    private FileAccess access() {
        return FileAccess.to(directory).within(Duration.ofSeconds(2));
    }

    private String createFile() throws IOException {
        Files.setPosixFilePermissions(Files.createDirectories(directory), PosixFilePermissions.fromString("rwx--x--x"));
        String name = UUID.randomUUID().toString();
        Files.setPosixFilePermissions(
                Files.createFile(directory.resolve(name)), PosixFilePermissions.fromString("r--r--r--"));
        return name;
    }

    /**
     * Checks whether the client still holds its lifeline. Blocks. Uses the {@code flock} program, because Java's file
     * locks are of a different kind and do not conflict with {@code flock} locks.
     */
    Liveness probe(String name) throws IOException, InterruptedException {
        Process flock = new ProcessBuilder("flock", "-n", "0")
                .redirectInput(directory.resolve(name).toFile())
                .start();
        if (!flock.waitFor(PROBE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            flock.destroyForcibly();
            return Liveness.UNKNOWN;
        }
        return switch (flock.exitValue()) {
            case 0 -> Liveness.GONE;
            case 1 -> Liveness.ALIVE;
            default -> Liveness.UNKNOWN;
        };
    }

    /** Does nothing for an empty name. */
    void remove(String name) {
        try {
            if (!name.isEmpty()) {
                var unused = access().call(() -> Files.deleteIfExists(directory.resolve(name)));
            }
        } catch (IOException e) {
            LOG.debug("cannot delete a lifeline in {}", directory, e);
        }
    }

    void removeAllExcept(Collection<String> names) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.map(file -> file.getFileName().toString())
                        .filter(name -> !names.contains(name))
                        .forEach(this::remove);
            }
        }
    }
}
