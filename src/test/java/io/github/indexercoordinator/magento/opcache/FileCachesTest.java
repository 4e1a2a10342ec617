package io.github.indexercoordinator.magento.opcache;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileCachesTest {
    private final Path folder;
    private final Path root;
    private final FileCaches caches;
    private final FileCaches.Use run;
    private volatile long spareBytes = Long.MAX_VALUE;
    private volatile CompletableFuture<Boolean> diskResponds = CompletableFuture.completedFuture(true);

    FileCachesTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        root = folder.resolve("caches");
        caches = new FileCaches(root, this::requireSpace);
        run = caches.newUse();
        deploy("blue");
    }

    private void requireSpace(Path directory, long bytes) throws IOException {
        diskResponds.join();
        if (bytes > spareBytes) {
            throw new IOException("no room for " + bytes + " bytes in " + directory);
        }
    }

    private void deploy(String release) throws Exception {
        Files.deleteIfExists(folder.resolve("current"));
        Files.createSymbolicLink(folder.resolve("current"), Files.createDirectories(folder.resolve(release)));
    }

    private Optional<Path> prepare(FileCaches.Use use) throws Exception {
        return use.prepare("php", folder.resolve("current").toRealPath()).await(30, SECONDS);
    }

    private Path filledCache() throws Exception {
        Path cache = prepare(run).orElseThrow();
        Files.createFile(Files.createDirectory(cache.resolve("app")).resolve("a.php.bin"));
        return cache;
    }

    @Test
    void runsOfOneReleaseShareAPrivateCacheUntilTheNodeStops() throws Exception {
        Path cache = filledCache();
        run.close().await(30, SECONDS);

        FileCaches.Use next = caches.newUse();
        assertThat(prepare(next)).contains(cache);
        assertThat(cache).isNotEmptyDirectory();
        assertThat(Files.getPosixFilePermissions(cache)).isEqualTo(PosixFilePermissions.fromString("rwx------"));

        next.close().await(30, SECONDS);
        caches.close().await(30, SECONDS);
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void cacheOfTheOldReleaseStaysUntilItsLastRunEnds() throws Exception {
        Path old = filledCache();
        deploy("green");

        FileCaches.Use next = caches.newUse();
        Path fresh = prepare(next).orElseThrow();
        next.close().await(30, SECONDS);
        assertThat(old).isNotEmptyDirectory();

        run.close().await(30, SECONDS);
        assertThat(old).doesNotExist();
        assertThat(fresh).isEmptyDirectory();
    }

    @Test
    void rollbackToAnEarlierReleasePathStartsWithAnEmptyCache() throws Exception {
        Path first = filledCache();
        deploy("green");
        assertThat(prepare(run)).isPresent();
        deploy("blue");

        assertThat(prepare(run).orElseThrow()).isNotEqualTo(first).isEmptyDirectory();
    }

    @Test
    void restartedNodeDeletesLeftoverCachesWithoutFollowingLinks() throws Exception {
        Path left = filledCache();
        Path source = Files.createFile(folder.resolve("blue/index.php"));
        Files.createSymbolicLink(left.resolve("link"), folder.resolve("blue"));

        FileCaches.Use restarted = new FileCaches(root, this::requireSpace).newUse();
        assertThat(prepare(restarted).orElseThrow()).isEmptyDirectory();
        restarted.close().await(30, SECONDS);

        assertThat(left).doesNotExist();
        assertThat(source).exists();
    }

    @Test
    @Tag("gate")
    void nodeShutdownDoesNotWaitForASlowCacheCleanup() throws Exception {
        Path cache = filledCache();
        diskResponds = new CompletableFuture<>();
        try {
            assertThat(prepare(run)).isEmpty();
            run.close().await(30, SECONDS);

            // A stopping node has only 4 s for all cleanup after its jobs have ended.
            caches.close().await(4, SECONDS);
            assertThat(cache).isNotEmptyDirectory();
        } finally {
            diskResponds.complete(true);
        }
        eventually("the cleanup continues while the process lives", () -> !Files.exists(cache));
    }

    @Test
    void nodeWithoutARunDeletesNoFileCache() throws Exception {
        Path cache = filledCache();

        new FileCaches(root, this::requireSpace).close().await(30, SECONDS);

        assertThat(cache).isNotEmptyDirectory();
    }

    @Test
    void cacheDirectoryThatIsMissingOrNoLongerPrivateIsReplaced() throws Exception {
        Files.delete(prepare(run).orElseThrow());
        Files.delete(root);
        Path second = filledCache();

        Files.setPosixFilePermissions(second, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(prepare(run).orElseThrow()).isEmptyDirectory();
    }

    @Test
    void cacheIsNotUsedWhileItsDirectoryCannotBeCreated() throws Exception {
        Files.createFile(root);
        assertThat(prepare(run)).isEmpty();
        assertThat(caches.obstacle()).contains(root + " is not a writable directory");

        Files.delete(root);
        assertThat(caches.obstacle()).isEmpty();
        assertThat(prepare(run)).isPresent();
    }

    @Test
    void cacheIsNotCreatedWithoutEnoughDiskSpace() throws Exception {
        spareBytes = 70_000_000;

        assertThat(prepare(run)).isEmpty();
        assertThat(caches.obstacle().orElseThrow()).endsWith("is nearly full");
    }

    @Test
    void cacheIsNotUsedWhileItsDiskIsNearlyFull() throws Exception {
        Path cache = filledCache();

        spareBytes = -1;
        assertThat(prepare(run)).isEmpty();
        assertThat(caches.obstacle().orElseThrow()).endsWith("is nearly full");

        spareBytes = 0;
        assertThat(prepare(run)).contains(cache);
    }
}
