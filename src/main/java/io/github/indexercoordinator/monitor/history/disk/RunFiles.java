package io.github.indexercoordinator.monitor.history.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.indexercoordinator.config.Configuration.OutputSettings;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Sizes;
import io.github.indexercoordinator.config.host.ThisUser;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Writes and deletes a node's run files (see {@link RunDirectory}) within the limits on size, age and number. Methods
 * block, and are used from a single thread.
 */
final class RunFiles {
    private static final FileAttribute<?> PRIVATE_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final Set<PosixFilePermission> PRIVATE_DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final long MAX_SEGMENT_BYTES = 256 << 10;
    private static final Duration MAX_SEGMENT_AGE = Duration.ofDays(1);

    private final Path root;
    private final OutputSettings settings;
    private final InstantSource clock;
    private final FreeSpace freeSpace;
    private final Retention retention;
    private final Map<RunDirectory, Segment> segments = new HashMap<>();
    private boolean loaded;

    private record Segment(long startMillis, long size) {}

    RunFiles(Path root, OutputSettings settings, InstantSource clock, FreeSpace freeSpace) {
        this.root = root;
        this.settings = settings;
        this.clock = clock;
        this.freeSpace = freeSpace;
        retention = new Retention(settings.keep(), settings.maxSize(), Limits.OUTPUT_FILES);
    }

    Retention retention() {
        return retention;
    }

    /** Deletes what has expired or exceeds the limits, which may have been lowered. */
    void sweep() throws IOException {
        if (Files.exists(root)) {
            load();
            for (Path file : retention.expired(clock.instant())) {
                delete(file);
            }
            evict(() -> retention.full(0) ? retention.victims() : List.of());
        }
    }

    /** Registers the existing files with {@link Retention} on first use, without reading any segment or output. */
    private void load() throws IOException {
        if (loaded) {
            return;
        }
        createDirectory(root);
        for (Path directory : List.of(requireNonNull(root.getParent()), root)) {
            if (!Files.isDirectory(directory) || !ThisUser.owns(directory.toRealPath())) {
                throw new IOException(directory + " belongs to another user");
            }
        }
        for (RunDirectory directory : RunDirectory.all(root)) {
            load(directory);
        }
        loaded = true;
    }

    private void load(RunDirectory directory) throws IOException {
        Map<Path, BasicFileAttributes> files = new HashMap<>();
        for (String name : directory.names()) {
            RunDirectory.attributes(directory.file(name)).ifPresent(found -> files.put(directory.file(name), found));
        }
        files.entrySet().stream()
                .sorted(Comparator.comparing(file -> file.getValue().lastModifiedTime()))
                .forEach(file -> retention.written(
                        directory,
                        file.getKey(),
                        file.getValue().size(),
                        file.getValue().lastModifiedTime().toInstant()));
        for (String copy : List.of(RunDirectory.NEWEST_RUN, RunDirectory.NEWEST_FAILURE)) {
            RunDirectory.lines(directory.file(copy)).stream()
                    .findFirst()
                    .ifPresent(line -> retention.pin(directory, copy, line.runId()));
        }
    }

    private static void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PRIVATE_DIRECTORY));
        }
    }

    /**
     * Appends to the job's current segment, which is the file that collects its runs' events. A restart or a failed
     * write starts a new segment, because the last line of the old one may be incomplete.
     */
    void record(RunDirectory directory, List<RecordLine> lines) throws IOException {
        long millis = lines.get(0).millis();
        Segment segment = segments.remove(directory);
        if (segment == null || isFull(segment, millis)) {
            segment = new Segment(millis, 0);
        }
        long size = append(directory, directory.segment(segment.startMillis()), RecordLine.encode(lines));
        segments.put(directory, new Segment(segment.startMillis(), size));
    }

    /**
     * Whether to start a new segment. A segment is deleted as a whole, so it may cover only a small share of the size
     * limit and of the retention time.
     */
    private boolean isFull(Segment segment, long millis) {
        long age = millis - segment.startMillis();
        return segment.size() >= Math.min(MAX_SEGMENT_BYTES, settings.maxSize() / 100)
                || age < 0
                || age > Math.min(MAX_SEGMENT_AGE.toMillis(), settings.keep().toMillis() / 10);
    }

    /**
     * Atomically replaces the file {@code copy} ({@code newest-run} or {@code newest-failure}) with these lines of one
     * run.
     */
    void keepAs(RunDirectory directory, String copy, List<RecordLine> lines) throws IOException {
        Path file = directory.file(copy);
        Path draft = directory.file(copy + "-draft");
        delete(draft);
        long size = append(directory, draft, RecordLine.encode(lines));
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        retention.deleted(directory, draft);
        retention.written(directory, file, size, clock.instant());
        retention.pin(directory, copy, lines.get(0).runId());
    }

    /** Appends to a file and returns its new size. A write that fails is undone as far as possible. */
    @CanIgnoreReturnValue
    long append(RunDirectory directory, Path file, byte[] bytes) throws IOException {
        load();
        evict(() -> retention.full(bytes.length) ? retention.victims() : retention.overShare(directory));
        if (retention.full(bytes.length)) {
            throw new IOException("running jobs use up output.maxSize (" + Sizes.show(settings.maxSize()) + ")");
        }
        createDirectory(directory.path());
        freeSpace.require(root, bytes.length);
        Set<OpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND, NOFOLLOW_LINKS);
        try (FileChannel channel = FileChannel.open(file, options, PRIVATE_FILE)) {
            long before = channel.size();
            retention.written(directory, file, before + bytes.length, clock.instant());
            try {
                Channels.newOutputStream(channel).write(bytes);
            } catch (IOException e) {
                channel.truncate(before);
                throw e;
            }
            return before + bytes.length;
        }
    }

    private void evict(Supplier<List<Path>> victims) throws IOException {
        for (List<Path> files = victims.get(); !files.isEmpty(); files = victims.get()) {
            for (Path file : files) {
                delete(file);
            }
        }
    }

    void delete(Path file) throws IOException {
        load();
        Files.deleteIfExists(file);
        retention.deleted(new RunDirectory(requireNonNull(file.getParent())), file);
    }

    /** Describes a failed operation. The messages of some exceptions are only the file's name. */
    static String describe(Exception failure) {
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + ": permission denied";
        }
        return failure instanceof FileSystemException known && known.getReason() == null
                ? failure.getMessage() + ": " + failure.getClass().getSimpleName()
                : String.valueOf(failure.getMessage());
    }
}
