package io.github.indexercoordinator.node.socket;

import static java.util.Objects.requireNonNull;

import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.NewFile;
import io.github.indexercoordinator.lock.OwnerToken;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one file for each set of socket locks, from which a restarted node resumes them. The process ids and deadlines
 * in the files are not valid after a reboot.
 */
record ClientLockFiles(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLockFiles.class);
    /** The current format. A file without a {@code format} field also has this format. */
    private static final int FORMAT = 2;

    /**
     * The stored form of one client's locks.
     *
     * @param savedAt when the entry was saved, by the boot clock; zero in a file of version 1.1 or older
     * @param until when the lease expires, by the boot clock
     */
    record Entry(List<String> names, String token, Duration savedAt, Duration until, ClientIdentity client) {
        /** Whether the lease has expired, or the boot clock has gone back because the host has rebooted. */
        boolean isOver(Duration now) {
            return until.compareTo(now) < 0 || now.compareTo(savedAt) < 0;
        }
    }

    /** Updates an entry's file. Keeps unknown fields, and does not touch a file in a newer format. */
    void save(Entry entry) {
        Path file = fileOf(entry.token());
        try {
            var unused = access().call(() -> write(file, entry));
        } catch (IOException e) {
            LOG.warn("cannot write {}, so {} will not survive a node restart: {}", file, entry.names(), e.toString());
        }
    }

    /** Uses a short timeout, because a hung disk would block the one thread that renews all socket clients' leases. */
    private FileAccess access() {
        return FileAccess.to(directory).within(Duration.ofSeconds(1));
    }

    private static Path write(Path file, Entry entry) throws IOException {
        JsonObject json = contentOrEmpty(file);
        if (isNewer(file, json)) {
            return file;
        }
        json.put("format", FORMAT)
                .put("names", new JsonArray(entry.names()))
                .put("token", entry.token())
                .put("savedAt", entry.savedAt().toMillis())
                .put("until", entry.until().toMillis())
                .put("pid", entry.client().pid())
                .put("connection", entry.client().connection())
                .put("start", entry.client().start())
                .put("user", entry.client().user())
                .put("lifeline", entry.client().lifeline());
        return Files.move(NewFile.write(file, json.encode()), file, StandardCopyOption.ATOMIC_MOVE);
    }

    void delete(String token) {
        try {
            var unused = access().call(() -> Files.deleteIfExists(fileOf(token)));
        } catch (IOException e) {
            LOG.debug("cannot delete {}", fileOf(token), e);
        }
    }

    /**
     * Reads the files that an earlier node process has left. A file that is corrupt or in a newer format is logged and
     * left in place.
     */
    List<Entry> load() throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        List<Entry> entries = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (file.toString().endsWith(".new")) {
                    Files.delete(file); // An interrupted update left this file. The previous version is intact.
                } else {
                    read(file).ifPresent(entries::add);
                }
            }
        }
        return entries;
    }

    private Optional<Entry> read(Path file) {
        try {
            JsonObject json = new JsonObject(Files.readString(file));
            return isNewer(file, json) ? Optional.empty() : Optional.of(parse(json));
        } catch (IOException | RuntimeException e) {
            LOG.warn("the hold file {} is corrupt or unreadable; its locks will expire, and it can be deleted", file);
            return Optional.empty();
        }
    }

    private static Entry parse(JsonObject json) {
        String token = json.getString("token");
        String lifeline = json.getString("lifeline", "");
        if (OwnerToken.node(token).isEmpty() || !lifeline.matches("[0-9a-f-]*")) {
            throw new IllegalArgumentException("malformed token or lifeline"); // Both are used in file names.
        }
        ClientIdentity client = new ClientIdentity(
                json.getLong("pid"),
                requireNonNull(json.getString("connection")),
                json.getLong("start"),
                requireNonNull(json.getString("user", "")),
                lifeline);
        List<String> names =
                json.getJsonArray("names").stream().map(String::valueOf).toList();
        Duration savedAt = Duration.ofMillis(json.getLong("savedAt", 0L));
        return new Entry(names, token, savedAt, Duration.ofMillis(json.getLong("until")), client);
    }

    private static JsonObject contentOrEmpty(Path file) {
        try {
            return Files.exists(file) ? new JsonObject(Files.readString(file)) : new JsonObject();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the hold file {} is corrupt or unreadable; rewriting it", file);
            return new JsonObject();
        }
    }

    private static boolean isNewer(Path file, JsonObject json) {
        if (json.getValue("format") instanceof Number format && format.longValue() > FORMAT) {
            LOG.warn(
                    "the hold file {} has the newer format {} and is left unchanged; upgrade this node to resume it",
                    file,
                    format);
            return true;
        }
        return false;
    }

    private Path fileOf(String token) {
        return directory.resolve(OwnerToken.runId(token));
    }
}
