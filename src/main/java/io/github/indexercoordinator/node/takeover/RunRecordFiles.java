package io.github.indexercoordinator.node.takeover;

import io.github.indexercoordinator.config.host.NewFile;
import io.github.indexercoordinator.config.host.UntrustedFile;
import io.github.indexercoordinator.guard.ProcessTable;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores each {@link RunRecord} in a private file, together with the identity of the node's process. Blocks. */
final class RunRecordFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RunRecordFiles.class);
    private static final int FORMAT = 1;

    private final Path directory;
    private final Path proc;
    private final long pid;
    private final long started;
    /** Process ids, boot clock times and session ids are valid only within this scope. */
    private final String scope;

    private boolean warned;

    /**
     * Reads the identity of a node's process.
     *
     * @param database the address of the MySQL lock store; empty if there is none
     * @throws IOException if this host has no {@code /proc}
     */
    RunRecordFiles(Path directory, Path proc, long pid, String database) throws IOException {
        this.directory = directory;
        this.proc = proc;
        this.pid = pid;
        // With the /proc of an outer namespace, process ids would name other processes.
        if (!Files.readSymbolicLink(proc.resolve("self")).toString().equals(Long.toString(pid))) {
            throw new IOException(proc + " belongs to another PID namespace");
        }
        started = new ProcessTable(proc).startOf(pid).orElseThrow(() -> new IOException("cannot read " + proc));
        Path time = proc.resolve("self/ns/time");
        scope = String.join(
                " ",
                new ProcessTable(proc).bootId(),
                Files.readSymbolicLink(proc.resolve("self/ns/pid")).toString(),
                Files.isSymbolicLink(time) ? Files.readSymbolicLink(time).toString() : "",
                Files.getOwner(proc.resolve("self")).getName(),
                database);
    }

    /** Called from one thread. A reboot invalidates the file anyway, so it is not synced. */
    void save(RunRecord run) {
        Path file = directory.resolve(run.processes().runId());
        JsonObject json = run.toJson()
                .put("format", FORMAT)
                .put("scope", scope)
                .put("pid", pid)
                .put("started", started);
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            Files.move(NewFile.write(file, json.encode()), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            delete(run.processes().runId());
            if (!warned) {
                warned = true;
                LOG.warn(
                        "cannot write {}, so after a crash this node's locks are held until they expire: {}",
                        file,
                        e.toString());
            }
        }
    }

    void delete(String name) {
        try {
            Files.deleteIfExists(directory.resolve(name));
        } catch (IOException e) {
            LOG.debug("cannot delete {} in {}", name, directory, e);
        }
    }

    /**
     * Returns the runs whose node process has exited. Deletes files that are unusable or from a different scope, which
     * is safe because a live node rewrites its own files.
     */
    List<RunRecord> orphans() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> orphanIn(file).stream()).toList();
        }
    }

    private Optional<RunRecord> orphanIn(Path file) {
        String name = file.getFileName().toString();
        try {
            JsonObject json = new JsonObject(UntrustedFile.read(file));
            if (json.getInteger("format") == FORMAT && scope.equals(json.getString("scope"))) {
                // Skip the run of a live process: it may be a frozen node, or a second node with the same name.
                if (new ProcessTable(proc).startOf(json.getLong("pid")).equals(Optional.of(json.getLong("started")))) {
                    return Optional.empty();
                }
                RunRecord run = RunRecord.fromJson(json);
                if (name.equals(run.processes().runId())) {
                    return Optional.of(run);
                }
            }
        } catch (IOException | RuntimeException unusable) {
            LOG.debug("ignoring {}", file, unusable);
        }
        delete(name);
        return Optional.empty();
    }
}
