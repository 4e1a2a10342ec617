package io.github.indexercoordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationYamlTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "indexers: { a: {} }",
                "redis: { topology: none }",
                "mysql: { uri: 'mysql://u@h/d' }",
                "door: { mode: 999 }"
            })
    void settingsOfUnusedFeaturesAreNotShownAsEmptyMaps(String yaml) throws Exception {
        Configuration configuration = new ConfigurationLoader(Map.of(), folder, List.of(), () -> "web1")
                .load(Files.writeString(folder.resolve("c.yaml"), yaml));

        String shown = new ConfigurationYaml(configuration, new Redactor(configuration, Map.of())).render();

        assertThat(shown.lines().map(String::strip))
                .filteredOn(line -> line.endsWith("{}"))
                .isSubsetOf("env: {}", "indexers: {}");
    }
}
