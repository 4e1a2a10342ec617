package io.github.indexercoordinator.node;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.DaemonThreads;
import io.github.indexercoordinator.config.host.NewFile;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.guard.ProcessTable;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that exists in a node's state directory while the node runs. A marker found at startup means that the node
 * crashed, or that the disk refused to delete the file; {@link CrashReport} decides which. Thread-safe, and never
 * blocks.
 */
final class CrashMarker {
    private static final Logger LOG = LoggerFactory.getLogger(CrashMarker.class);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final Path file;

    private final Instant nodeStart;

    /** A single thread keeps the writes in order, and a hung disk blocks only this thread. */
    private final Executor writer = DaemonThreads.queue("crash-marker", 1);

    // Only the writer thread uses these fields.
    private boolean owned;
    private boolean warned;

    /**
     * The marker of an earlier process.
     *
     * @param since when the earlier node started
     * @param replaced whether this node could overwrite the marker, which shows that the disk is writable
     */
    record Leftover(Instant since, boolean replaced) {}

    CrashMarker(Path stateDirectory, Configuration configuration, Instant nodeStart) {
        file = stateDirectory
                .resolve("running")
                .resolve(DiskHistory.directory(stateDirectory, configuration).getFileName());
        this.nodeStart = nodeStart;
    }

    /** Creates the marker, and passes a leftover marker to the listener. Call it once the node has started. */
    void start(Consumer<Leftover> listener) {
        var unused = onDisk(() -> {
            Optional<JsonFields> earlier = Files.exists(file) ? Optional.of(read()) : Optional.empty();
            // A second node with the same name must neither report the first as crashed nor delete its file.
            owned = earlier.filter(CrashMarker::isAlive).isEmpty();
            if (earlier.isEmpty()) {
                write();
            } else if (owned) {
                replace(earlier.get(), listener);
            }
        });
    }

    private void replace(JsonFields earlier, Consumer<Leftover> listener) throws IOException {
        // Version 0.4 records only the start of its process.
        Instant since = earlier.instant("since")
                .or(() -> earlier.instant("started"))
                .orElse(Files.getLastModifiedTime(file).toInstant());
        boolean replaced = false;
        try {
            write();
            replaced = true;
        } finally {
            listener.accept(new Leftover(since, replaced));
        }
    }

    private JsonFields read() throws IOException {
        try {
            return new JsonFields(new JsonObject(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
        } catch (DecodeException truncatedByPowerLoss) {
            return new JsonFields(new JsonObject());
        }
    }

    private static boolean isAlive(JsonFields marker) {
        long pid = marker.number("pid");
        String recorded = marker.text("process");
        // Versions up to 0.5.0 record only the process's wall-clock start time, which changes when the clock is set.
        return identityOf(pid)
                .filter(live ->
                        recorded.isEmpty() ? startOf(pid).equals(marker.text("started")) : live.equals(recorded))
                .isPresent();
    }

    /** Distinguishes a live process from all others that have had its id. */
    private static Optional<String> identityOf(long pid) {
        ProcessTable processes = new ProcessTable(Path.of("/proc"));
        try {
            String boot = processes.bootId();
            return processes.startOf(pid).map(start -> boot + " " + start);
        } catch (IOException noProc) {
            return Optional.empty();
        }
    }

    private static String startOf(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().startInstant())
                .map(Instant::toString)
                .orElse("unknown");
    }

    private void write() throws IOException {
        Files.createDirectories(
                requireNonNull(file.getParent()),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        long pid = ProcessHandle.current().pid();
        JsonObject marker = JsonObject.of("pid", pid, "started", startOf(pid), "since", nodeStart.toString());
        identityOf(pid).ifPresent(identity -> marker.put("process", identity));
        Files.move(NewFile.write(file, marker.encode()), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Records a clean stop. Completes after a short time even if the disk hangs. */
    CompletionStage<Void> close() {
        CompletableFuture<Void> deleted = onDisk(() -> {
            if (owned) {
                owned = false;
                Files.deleteIfExists(file);
            }
        });
        // Time out a copy, because completing the original future would cancel a deletion that has not started.
        return Timeouts.complete(deleted.copy(), null, CLOSE_TIMEOUT);
    }

    private interface DiskWork {
        void run() throws IOException;
    }

    private CompletableFuture<Void> onDisk(DiskWork work) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        if (!warned) {
                            warned = true;
                            LOG.warn(
                                    "cannot update {}, so a crash of this node may not be reported: {}",
                                    file,
                                    e.toString());
                        }
                    }
                },
                writer);
    }
}
