package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.EnvPhpFollower;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EnvPhpWatchTest {
    private final Path file;
    private final EnvPhpWatch watch;

    EnvPhpWatchTest(@TempDir Path shop) throws Exception {
        file = Files.createDirectories(shop.resolve("app/etc")).resolve("env.php");
        Files.writeString(file, "<?php return ['a' => 1];");
        // An edit within the same tick of the file system's clock would keep the modification time.
        Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH));
        MagentoInstallations shops = new MagentoInstallations(Map.of(), "no-php", shop, true);
        LiveConfiguration live = new LiveConfiguration(
                new ConfigurationLoader(UnusedRedis.VARIABLES, shop, List.of(), () -> "web1", shops)
                        .load(Files.writeString(shop.resolve("node.yaml"), "magento: { root: . }")));
        watch = new EnvPhpWatch(EnvPhpFollower.of(live, InstantSource.system()).orElseThrow());
    }

    @Test
    void envPhpIsEvaluatedOnceAMinuteAndAfterAnEdit() throws Exception {
        assertThat(IntStream.range(0, 45).filter(poll -> watch.poll())).containsExactly(0, 20, 40);
        Files.writeString(file, "<?php return ['a' => 10];");
        assertThat(watch.poll()).isTrue();
    }

    @Test
    void editThatKeepsTheSizeIsNoticedByTheNextPoll() throws Exception {
        assertThat(watch.poll()).isTrue();

        Files.writeString(file, "<?php return ['a' => 2];");

        assertThat(watch.poll()).isTrue();
    }

    /** Reproducible builds give all files of all releases the same modification time. */
    @Test
    void replacementWithTheSameSizeAndTimeIsNoticedByTheNextPoll() throws Exception {
        assertThat(watch.poll()).isTrue();

        Path replacement = Files.writeString(file.resolveSibling("new.php"), "<?php return ['a' => 2];");
        Files.setLastModifiedTime(replacement, Files.getLastModifiedTime(file));
        Files.move(replacement, file, StandardCopyOption.ATOMIC_MOVE);

        assertThat(watch.poll()).isTrue();
    }
}
