package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.MarkdownPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Loads the example configurations in the manual, the package and the Kubernetes manifest. Loading opens no connection.
 */
final class ConfigurationExamplesTest {
    private static final Path PACKAGED = Path.of("src/packaging/coordinator.yaml");

    private final LoadedConfiguration loader;

    ConfigurationExamplesTest(@TempDir Path folder) throws IOException {
        Files.createDirectory(folder.resolve("jobs.d"));
        loader = new LoadedConfiguration(folder, ConfigurationExamplesTest::shop);
        for (String file : List.of("redis-password", "sentinel-password", "mysql-password")) {
            loader.write(file, "secret");
        }
    }

    static Stream<Named<String>> examples() throws IOException {
        return MarkdownPage.manual().stream()
                .flatMap(page -> page.codeBlocks("yaml").stream()
                        .filter(yaml -> !yaml.startsWith("scrape_configs:")) // Prometheus's configuration
                        .map(yaml -> Named.of(page.file().toString(), yaml)));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void exampleInTheManualLoadsWithoutAWarning(String yaml) {
        assertThat(loader.of(yaml, Map.of("API_KEY", "secret")).warnings())
                .as(yaml)
                .isEmpty();
    }

    @Test
    void quickStartCanBeAppendedToThePackagedFile() throws IOException {
        String quickStart = MarkdownPage.read(Path.of("README.md"))
                .section("Protect a job")
                .codeBlocks("yaml")
                .get(0);
        assertThat(loader.of(Files.readString(PACKAGED) + quickStart).indexers())
                .containsOnlyKeys("product_feed", "backup");
    }

    @Test
    void packagedFileLoadsWithAnAddressAndWithItsExamples() throws IOException {
        String packaged = Files.readString(PACKAGED);
        String uncommented = packaged.replaceAll("(?m)^#(?=\\w| {2})", "");
        assertThat(loader.of(packaged).indexers()).isEmpty();
        assertThat(loader.of(uncommented).indexers()).containsOnlyKeys("product_feed", "backup");
    }

    @Test
    void kubernetesConfigMapLoads() throws IOException {
        String manifests = Files.readString(Path.of("conf/container/kubernetes.yaml"));
        assertThat(new Yaml().loadAll(manifests))
                .filteredOn("kind", "ConfigMap")
                .extracting("data")
                .map(data -> loader.of(String.valueOf(((Map<?, ?>) data).get("coordinator.yaml"))))
                .singleElement()
                .satisfies(loaded -> assertThat(loaded.indexers()).containsOnlyKeys("product_feed", "backup"))
                .satisfies(loaded -> assertThat(loaded.warnings()).isEmpty());
    }

    private static Installation shop(Path root, boolean discover) {
        return new Installation(
                root.resolve("app/etc/env.php"),
                Optional.of(new Installation.Database("127.0.0.1", "shop", "magento", new Secret("secret"))),
                "",
                List.of(),
                List.of("bin/magento"),
                discover
                        ? Map.of("catalog_product_price", Optional.of("catalog"), "blog_search", Optional.empty())
                        : Map.of(),
                Map.of(),
                Map.of(),
                ApplicationLock.ON,
                List.of(),
                List.of());
    }
}
