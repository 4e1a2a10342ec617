package io.github.indexercoordinator.magento.opcache;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.config.host.Timeouts;
import io.github.indexercoordinator.monitor.history.disk.DiskHistory;
import io.github.indexercoordinator.monitor.history.disk.FreeSpace;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's directories for OPcache's file cache. PHP never deletes cached files, and recognizes a source file only by
 * its path and modification time, so each node process and each release starts with a new directory.
 *
 * <p>Thread-safe. Only the threads of {@link FileAccess} access the disk or take this object's lock.
 */
public final class FileCaches {
    private static final Logger LOG = LoggerFactory.getLogger(FileCaches.class);
    private static final Duration PREPARE_TIMEOUT = Duration.ofSeconds(2);

    /** Short, because a stopping node has only a few seconds for all cleanup after its jobs have ended. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The free space that a new cache requires. The first PHP process writes most of the cache, and must leave room for
     * the node's own files.
     */
    private static final long NEW_CACHE_BYTES = 100_000_000;

    /** Only the owner has access, because PHP executes the cached files, and they contain the passwords of env.php. */
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private final Path root;
    private final FreeSpace freeSpace;
    private final Set<Use> uses = ConcurrentHashMap.newKeySet();
    private final Set<Path> obsolete = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private volatile @Nullable Cache current;
    private volatile boolean knowsLeftovers;

    /**
     * The cache of one release.
     *
     * @param refusedBy the programs that could not open the directory, although the node can
     */
    private record Cache(Path directory, Path release, Set<String> refusedBy) {}

    FileCaches(Path root, FreeSpace freeSpace) {
        this.freeSpace = freeSpace;
        this.root = root.toAbsolutePath();
    }

    /**
     * Returns the caches in this state directory. They access no file before the first run, so that a node that is
     * started twice by mistake deletes nothing.
     */
    public static FileCaches in(Path stateDirectory, Configuration configuration) {
        Path node = DiskHistory.directory(stateDirectory, configuration).getFileName();
        return new FileCaches(stateDirectory.resolve("opcache").resolve(node), FreeSpace.OF_FILE_SYSTEM);
    }

    /** Why this user cannot write a cache; empty if nothing prevents it. Blocks, and writes nothing. */
    public Optional<String> obstacle() {
        try {
            return FileAccess.to(root).call(() -> {
                boolean hasCache = Files.isReadable(root)
                        && Files.isDirectory(root)
                        && !children(root).isEmpty();
                checkLocation(hasCache ? 0 : NEW_CACHE_BYTES);
                return Optional.<String>empty();
            });
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void checkLocation(long bytes) throws IOException {
        Path nearest = root;
        while (!Files.exists(nearest, NOFOLLOW_LINKS) && nearest.getParent() != null) {
            nearest = nearest.getParent();
        }
        if (!Files.isDirectory(nearest) || !Files.isWritable(nearest)) {
            throw new IOException(nearest + " is not a writable directory");
        }
        if (Files.isSymbolicLink(root)) {
            throw new IOException(root + " is a symbolic link");
        }
        try {
            freeSpace.require(nearest, bytes);
        } catch (IOException full) {
            throw new IOException("the disk of %s is nearly full".formatted(nearest), full);
        }
    }

    Use newUse() {
        Use use = new Use();
        uses.add(use);
        return use;
    }

    /** Keeps the directory of a run's current process from being deleted. */
    final class Use {
        private volatile @Nullable Cache cache;

        /** Checks or creates the directory for the run's next process. Empty if there is none. Never fails. */
        Future<Optional<Path>> prepare(String program, Path release) {
            return Future.fromCompletionStage(
                            FileAccess.to(root).within(PREPARE_TIMEOUT).start(() -> assign(this, release)))
                    .map(found -> {
                        hasWarned.set(false);
                        return Optional.of(found.directory())
                                .filter(directory -> !found.refusedBy().contains(program));
                    })
                    .otherwise(cause -> {
                        if (!hasWarned.getAndSet(true)) {
                            LOG.warn(
                                    "magento.opcache has no effect, because {}; check the owner and free space",
                                    describe(cause));
                        }
                        return Optional.empty();
                    });
        }

        /** Records that the program could not open the directory, so that it is not given this directory again. */
        void recordRefusal(String program) {
            Cache refused = cache;
            if (refused != null && refused.refusedBy().add(program)) {
                LOG.warn(
                        "{} cannot open {}, so it runs without the file cache of magento.opcache",
                        program,
                        refused.directory());
            }
        }

        /**
         * Releases the directory. Completes when the obsolete directories that no run uses are deleted. Never fails.
         */
        Future<Void> close() {
            uses.remove(this);
            return deleteObsolete();
        }
    }

    /** Deletes each directory as soon as no run uses it. Never fails. */
    Future<Void> discardAll() {
        if (knowsLeftovers && current == null) {
            return deleteObsolete();
        }
        return cleanUp(() -> {
                    synchronized (this) {
                        discardCurrent();
                        discardLeftovers();
                    }
                    return true;
                })
                .compose(discarded -> deleteObsolete());
    }

    /**
     * Deletes the caches. Call it after all runs have ended. If the deletion is slow, the rest is left to the next node
     * process. Never fails.
     */
    public Future<Void> close() {
        if (!knowsLeftovers) {
            return Future.succeededFuture();
        }
        CompletableFuture<Boolean> deleted =
                discardAll().map(true).toCompletionStage().toCompletableFuture();
        return Future.fromCompletionStage(Timeouts.complete(deleted, false, STOP_TIMEOUT)
                .thenAccept(isDeleted -> {
                    if (!isDeleted) {
                        LOG.info(
                                "deleting the file cache in {} is slow; the rest is deleted after the next start",
                                root);
                    }
                }));
    }

    private synchronized Cache assign(Use use, Path release) throws IOException {
        discardLeftovers();
        Cache cache = current;
        if (cache != null && (!cache.release().equals(release) || !isUsable(cache.directory()))) {
            discardCurrent();
            cache = null;
        }
        checkLocation(cache == null ? NEW_CACHE_BYTES : 0);
        if (cache == null) {
            cache = new Cache(createDirectory(), release, ConcurrentHashMap.newKeySet());
            current = cache;
        }
        use.cache = cache;
        return cache;
    }

    private Path createDirectory() throws IOException {
        Files.createDirectories(root, PosixFilePermissions.asFileAttribute(PRIVATE));
        if (!isOurs(root) || !isOurs(root.resolve("..").toRealPath())) {
            throw new IOException(root + " or its parent belongs to a different user");
        }
        Files.setPosixFilePermissions(root, PRIVATE);
        return Files.createTempDirectory(root, "", PosixFilePermissions.asFileAttribute(PRIVATE));
    }

    private static boolean isOurs(Path directory) throws IOException {
        return Files.isDirectory(directory, NOFOLLOW_LINKS) && ThisUser.owns(directory);
    }

    private static boolean isUsable(Path directory) throws IOException {
        return isOurs(directory)
                && Files.getPosixFilePermissions(directory).equals(PRIVATE)
                && Files.isWritable(directory);
    }

    private void discardCurrent() {
        Cache cache = current;
        if (cache != null) {
            obsolete.add(cache.directory());
            current = null;
        }
    }

    /** On the first call, marks the directories that a killed node has left behind as obsolete. */
    private void discardLeftovers() throws IOException {
        if (knowsLeftovers) {
            return;
        }
        knowsLeftovers = true;
        if (isOurs(root)) {
            obsolete.addAll(children(root));
        }
    }

    private Future<Void> deleteObsolete() {
        if (obsolete.isEmpty()) {
            return Future.succeededFuture();
        }
        return cleanUp(() -> {
            for (Path directory : List.copyOf(obsolete)) {
                if (!isInUse(directory) && obsolete.remove(directory)) {
                    deleteTree(directory);
                }
            }
            return true;
        });
    }

    private boolean isInUse(Path directory) {
        return uses.stream()
                .map(use -> use.cache)
                .anyMatch(cache -> cache != null && cache.directory().equals(directory));
    }

    /**
     * Runs the work under a separate {@link FileAccess} name, so that a slow deletion does not block runs from using
     * the new cache.
     */
    private Future<Void> cleanUp(FileAccess.Work<?, IOException> work) {
        return Future.fromCompletionStage(
                        FileAccess.to("the cleanup of " + root).start(work))
                .<Void>mapEmpty()
                .recover(cause -> {
                    LOG.warn("an old file cache stays until the node restarts, because {}", describe(cause));
                    return Future.succeededFuture();
                });
    }

    private static String describe(Throwable cause) {
        if (cause instanceof FileSystemException failure) {
            return "%s cannot be written (%s)"
                    .formatted(failure.getFile(), Objects.requireNonNullElse(failure.getReason(), "no access"));
        }
        return String.valueOf(cause.getMessage());
    }

    private static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            Files.setPosixFilePermissions(path, PRIVATE); // Wrong permissions may be why the cache was replaced.
            for (Path child : children(path)) {
                deleteTree(child);
            }
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }
}
