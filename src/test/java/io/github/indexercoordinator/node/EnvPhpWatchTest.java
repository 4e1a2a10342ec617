package io.github.indexercoordinator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.config.ConfigurationLoader;
import io.github.indexercoordinator.config.EnvPhpFollower;
import io.github.indexercoordinator.config.LiveConfiguration;
import io.github.indexercoordinator.magento.MagentoInstallations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EnvPhpWatchTest {
    @Test
    void fileIsEvaluatedOnceAMinuteAndAfterAnEdit(@TempDir Path shop) throws Exception {
        Path file = Files.createDirectories(shop.resolve("app/etc")).resolve("env.php");
        Files.writeString(file, "<?php return ['a' => 1];");
        MagentoInstallations shops = new MagentoInstallations(Map.of(), "no-php", shop, true);
        LiveConfiguration live =
                new LiveConfiguration(new ConfigurationLoader(Map.of(), shop, List.of(), () -> "web1", shops)
                        .load(Files.writeString(shop.resolve("node.yaml"), "magento: { root: . }")));
        EnvPhpWatch watch =
                new EnvPhpWatch(EnvPhpFollower.of(live, InstantSource.system()).orElseThrow());

        assertThat(IntStream.range(0, 45).filter(poll -> watch.poll())).containsExactly(0, 20, 40);
        Files.writeString(file, "<?php return ['a' => 10];");
        assertThat(watch.poll()).isTrue();
    }
}
