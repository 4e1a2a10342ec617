package io.github.indexercoordinator.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.github.indexercoordinator.testing.UnusedRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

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
        Configuration configuration = new ConfigurationLoader(UnusedRedis.VARIABLES, folder, List.of(), () -> "web1")
                .load(Files.writeString(folder.resolve("c.yaml"), yaml));

        String shown = new ConfigurationYaml(configuration, new Redactor(configuration, Map.of())).render();

        assertThat(shown.lines().map(String::strip))
                .filteredOn(line -> line.endsWith("{}"))
                .isSubsetOf("env: {}", "indexers: {}");
    }

    @Test
    void invisibleCharactersAreEscapedAndKeepTheirValues() {
        Configuration configuration = new LoadedConfiguration(folder).of("""
                jobs:
                  a: { command: [echo, "a\\u202eb", "it's\\U000e0041", "one\\n\\ttwo\\u200b\\n", "one\\n\\ttwo\\n", ä😀] }
                """);

        String shown = new ConfigurationYaml(configuration, new Redactor(configuration, Map.of())).render();

        assertThat(shown).doesNotContainPattern("\\p{Cf}").contains("\"a\\u202eb\"", "- ä😀");
        Map<String, Object> read = new Yaml().load(shown);
        assertThat(read)
                .extractingByKey("indexers", MAP)
                .extractingByKey("a", MAP)
                .containsEntry(
                        "command",
                        requireNonNull(configuration.indexers().get("a")).command());
    }
}
